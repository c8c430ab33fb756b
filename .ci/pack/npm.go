package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
)

// npm returns the package for npm. It has no dependency and no script, so installing it needs no registry.
func (r *release) npm() (file, error) {
	name := "hopcheck-" + r.os + "-" + r.cpu
	manifest, err := json.MarshalIndent(map[string]any{
		"name": name, "version": r.version, "description": summary, "license": license, "private": true,
		"os": []string{r.os}, "cpu": []string{r.cpu}, "bin": map[string]string{"live": "bin/live"},
	}, "", "  ")
	if err != nil {
		return file{}, err
	}
	data, err := tarred("package/", append([]file{{"package.json", 0o644, manifest}, {"bin/live", 0o755, r.program}}, r.licenses...))
	return file{name + "-" + r.version + ".tgz", 0o644, data}, err
}

func tarred(folder string, files []file) ([]byte, error) {
	var all bytes.Buffer
	compressed := gzip.NewWriter(&all)
	archive := tar.NewWriter(compressed)
	for _, f := range files {
		err := archive.WriteHeader(&tar.Header{Name: folder + f.name, Mode: int64(f.mode), Size: int64(len(f.data)), ModTime: modified})
		if err == nil {
			_, err = archive.Write(f.data)
		}
		if err != nil {
			return nil, err
		}
	}
	err := cmp.Or(archive.Close(), compressed.Close())
	return all.Bytes(), err
}
