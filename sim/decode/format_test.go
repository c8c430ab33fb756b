package decode

import (
	"fmt"
	"strings"
	"testing"
)

func TestMissingImportIsNamed(t *testing.T) {
	defer func(before []Format) { registered = before }(registered)
	registered = nil
	for data, want := range map[string]string{"PAR1\x15\x00": `sim/decode/parquet"`, "Obj\x01\x04": `sim/decode/avro"`} {
		if _, err := (Decoder{}).Rows("", []byte(data)); !strings.HasSuffix(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %s", data, err, want)
		}
	}
}
