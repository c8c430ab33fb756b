package server

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Image has the files of a server. It is safe for concurrent use.
type Image struct{ files fs.FS }

// Image copies the files of a server that has no work. A copy starts as after a crash: sooner after a CHECKPOINT, and
// with no rows in unlogged tables.
func (s *Server) Image() (Image, error) {
	var b bytes.Buffer
	if err := archiveCluster(os.DirFS(s.Data()), &b); err != nil {
		return Image{}, fmt.Errorf("copying the files of PostgreSQL: %w", err)
	}
	files, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	return Image{files}, err
}

// Start is as the function [Start], for a server that begins with the image.
func (i Image) Start(settings ...string) (*Server, error) {
	return startFrom(func(_ Programs, data string) error {
		return errors.Join(copyCluster(i.files, data), os.Remove(filepath.Join(data, "postmaster.pid")))
	}, settings)
}
