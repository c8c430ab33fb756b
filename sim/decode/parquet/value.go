package parquet

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/big"
	"strconv"

	"github.com/google/uuid"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/hopcheck/hopcheck/sim/decode"
)

// converter returns the function that turns the values of a column into those of package decode.
func converter(t parquet.Type) func(parquet.Value) any {
	switch logical := cmp.Or(t.LogicalType(), &format.LogicalType{}); {
	case logical.UTF8 != nil || logical.Json != nil || logical.Enum != nil:
		return func(v parquet.Value) any { return v.String() }
	case logical.UUID != nil:
		return func(v parquet.Value) any { return uuid.UUID(v.ByteArray()).String() }
	case logical.Decimal != nil:
		return func(v parquet.Value) any {
			return decode.Number(fmt.Sprintf("%se%d", unscaled(v), -logical.Decimal.Scale))
		}
	case logical.Integer != nil && !logical.Integer.IsSigned:
		return unsigned
	}
	return plain
}

func plain(v parquet.Value) any {
	switch v.Kind() {
	case parquet.Boolean:
		return v.Boolean()
	case parquet.Int32, parquet.Int64, parquet.Int96:
		return json.Number(v.String())
	case parquet.Float:
		return decode.Float(float64(v.Float()), 32)
	case parquet.Double:
		return decode.Float(v.Double(), 64)
	}
	return decode.Blob(v.ByteArray())
}

func unsigned(v parquet.Value) any {
	if v.Kind() == parquet.Int32 {
		return json.Number(strconv.FormatUint(uint64(v.Uint32()), 10))
	}
	return json.Number(strconv.FormatUint(v.Uint64(), 10))
}

// unscaled returns the digits of a decimal.
func unscaled(v parquet.Value) string {
	if v.Kind() == parquet.Int32 || v.Kind() == parquet.Int64 {
		return v.String()
	}
	data := v.ByteArray()
	n := new(big.Int).SetBytes(data)
	if len(data) > 0 && data[0] >= 0x80 { // two's complement
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(8*len(data))))
	}
	return n.String()
}
