package decode

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"

	"github.com/klauspost/compress/s2"
)

func framedSnappy(data []byte, limit int64) ([]byte, error) {
	return readAll(s2.NewReader(bytes.NewReader(data), s2.ReaderAllocBlock(1024)), 0, limit)
}

const xerialMagic = "\x82SNAPPY\x00"

// xerialSnappy reads the framing of snappy-java: a header, then blocks that each follow their length.
func xerialSnappy(data []byte, limit int64) (all []byte, err error) {
	const header = len(xerialMagic) + 8
	for len(data) > 0 {
		if hasPrefix(data, xerialMagic) && len(data) >= header {
			data = data[header:]
			continue
		}
		if len(data) < 4 || int64(binary.BigEndian.Uint32(data)) > int64(len(data)-4) {
			return nil, io.ErrUnexpectedEOF
		}
		end := 4 + int(binary.BigEndian.Uint32(data))
		block, err := snappyBlock(data[4:end], limit-int64(len(all)))
		if err != nil {
			return nil, err
		}
		all, data = append(all, block...), data[end:]
	}
	return all, nil
}

func snappyBlock(data []byte, limit int64) ([]byte, error) {
	const bestRatio = 22 // three bytes copy 64
	size, err := s2.DecodedLen(data)
	switch {
	case err != nil || size/bestRatio > len(data) || len(data) > 32+size+size/6:
		return nil, s2.ErrCorrupt
	case int64(size) > limit:
		return nil, ErrLimit
	}
	return s2.Decode(nil, data)
}

// rawSnappy reads a block without framing. It has no magic bytes, but it must unpack to exactly the size that it
// begins with.
func (s *scan) rawSnappy(in input) (bool, error) {
	size, n := binary.Uvarint(in.data)
	if n <= 0 || n == len(in.data) || size < 4 || in.data[n]&3 != 0 { // a block begins with a literal
		return false, nil
	}
	// A block of 9, 10, 13 or 32 bytes can consist of printable characters.
	text := isText(head(in.data))
	if text && !hasPrefix(in.data, "\n$") && !hasPrefix(in.data[n+1:], `{"`) {
		return false, nil
	}
	data, err := snappyBlock(in.data, s.left())
	if errors.Is(err, ErrLimit) && !text {
		return true, within("snappy", err)
	}
	if err != nil || !isText(head(data)) && inspect(in.data).ordered && protobuf(data) == nil {
		return false, nil
	}
	return true, within("snappy", s.unpacked(in, data))
}
