package devpg

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/xi2/xz"
)

// unpack replaces dir with the content of the JAR's one .txz file. The folder gets its name only when it is complete.
func unpack(jar []byte, dir string) error {
	files, err := zip.NewReader(bytes.NewReader(jar), int64(len(jar)))
	if err != nil {
		return err
	}
	names, _ := fs.Glob(files, "*.txz") // the pattern is valid
	if len(names) != 1 {
		return errors.New("the archive doesn't have exactly one .txz file")
	}
	compressed, err := files.Open(names[0])
	if err != nil {
		return err
	}
	defer compressed.Close()
	tarball, err := xz.NewReader(compressed, xz.DefaultDictMax)
	if err != nil {
		return err
	}
	fresh := dir + ".new"
	if err := errors.Join(os.RemoveAll(dir), os.RemoveAll(fresh), os.Mkdir(fresh, 0o755)); err != nil {
		return err
	}
	if err := extract(tar.NewReader(tarball), fresh); err != nil {
		return err
	}
	return os.Rename(fresh, dir)
}

// extract writes the files and symbolic links of a tarball. It writes nothing outside dir.
func extract(tarball *tar.Reader, dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for {
		entry, err := tarball.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := root.MkdirAll(filepath.Dir(entry.Name), 0o755); err != nil {
			return err
		}
		switch entry.Typeflag {
		case tar.TypeSymlink:
			err = root.Symlink(entry.Linkname, entry.Name)
		case tar.TypeReg:
			var content []byte
			if content, err = io.ReadAll(tarball); err == nil {
				err = root.WriteFile(entry.Name, content, entry.FileInfo().Mode().Perm())
			}
		}
		if err != nil {
			return err
		}
	}
}
