// Package recorded reads and writes the files in props/testdata/recorded. Each has one run, and all runs without faults from which
// its reference was learnt. So a test can repeat the whole work of the judge without a program.
package recorded

import (
	"encoding/json"
	"os"

	"github.com/klauspost/compress/zstd"
)

// Ending is that of the files. They are JSON, compressed by zstd.
const Ending = ".json.zst"

// File has histories in the format of history.jsonl.
type File struct {
	Lessons []Lesson
	Run     string
}

// Lesson is one call of Delivery.LearnWithTail. It begins with the reference of the lesson before.
type Lesson struct {
	Delivery json.RawMessage // without its reference
	Runs     []string
	Tail     string `json:",omitempty"`
	// General says that only Reference.General of the result is used.
	General bool `json:",omitempty"`
}

// Read reads a file.
func Read(path string) (f File, err error) {
	packed, err := os.Open(path)
	if err != nil {
		return f, err
	}
	defer packed.Close()
	text, err := zstd.NewReader(packed, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return f, err
	}
	defer text.Close()
	err = json.NewDecoder(text).Decode(&f)
	return f, err
}

// Write writes the file.
func (f File) Write(path string) error {
	text, err := json.Marshal(f)
	if err != nil {
		return err
	}
	packer, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	return os.WriteFile(path, packer.EncodeAll(text, nil), 0o666)
}
