package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"time"
)

// wheel returns the package for pip, which copies the folder "scripts" into the bin of an environment.
func (r *release) wheel() (file, error) {
	base := "hopcheck-" + r.version
	info := base + ".dist-info/"
	files := []file{{base + ".data/scripts/live", 0o755, r.program}}
	for _, f := range r.licenses {
		files = append(files, file{info + "licenses/" + strings.TrimPrefix(f.name, "licenses/"), f.mode, f.data})
	}
	metadata := fmt.Appendf(nil, "Metadata-Version: 2.1\nName: hopcheck\nVersion: %s\nSummary: %s\nLicense: %s\n"+
		"Classifier: Private :: Do Not Upload\n", r.version, summary, license)
	format := []byte("Wheel-Version: 1.0\nGenerator: hopcheck\nRoot-Is-Purelib: false\n")
	for tag := range strings.SplitSeq(r.wheelTags, ".") {
		format = fmt.Appendf(format, "Tag: py3-none-%s\n", tag)
	}
	files = append(files, file{info + "METADATA", 0o644, metadata}, file{info + "WHEEL", 0o644, format})
	data, err := zipped(append(files, record(info+"RECORD", files)))
	return file{base + "-py3-none-" + r.wheelTags + ".whl", 0o644, data}, err
}

// record returns the list of the files of a wheel, with their checksums.
func record(name string, files []file) file {
	var list []byte
	for _, f := range files {
		sum := sha256.Sum256(f.data)
		list = fmt.Appendf(list, "%s,sha256=%s,%d\n", f.name, base64.RawURLEncoding.EncodeToString(sum[:]), len(f.data))
	}
	return file{name, 0o644, append(list, name+",,\n"...)}
}

// modified is the time of all files, so that the same program gives the same packages.
var modified = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func zipped(files []file) ([]byte, error) {
	var all bytes.Buffer
	archive := zip.NewWriter(&all)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: modified}
		header.SetMode(f.mode)
		w, err := archive.CreateHeader(header)
		if err == nil {
			_, err = w.Write(f.data)
		}
		if err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return all.Bytes(), err
}
