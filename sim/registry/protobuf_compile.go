package registry

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/bufbuild/protocompile/options"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

// compileProtobuf does not use protocompile.Compiler. That starts goroutines, and needs all imports: also those that
// only have options.
func compileProtobuf(parts []part) (c protobufCodec, err error) {
	files := new(protoregistry.Files)
	for i, p := range parts {
		if i < len(parts)-1 && standard(p.name) != nil {
			continue
		}
		if err := c.link(p, parts, files); err != nil {
			return c, err
		}
	}
	c.types = dynamicpb.NewTypes(files)
	return c, nil
}

// link adds a part to files, after the built-in files that it imports and that are not among all parts.
func (c *protobufCodec) link(p part, all []part, files *protoregistry.Files) error {
	parsed, err := parseProtobuf(p)
	if err != nil {
		return err
	}
	for _, name := range parsed.Dependency {
		if imported, ok := builtInPart(name); ok && !slices.ContainsFunc(all, func(p part) bool { return p.name == name }) {
			_ = c.link(imported, nil, files) // it fails if its types are there already
		}
	}
	keepKnownImports(parsed, files)
	if c.file, err = (protodesc.FileOptions{AllowUnresolvable: true}).New(withoutShadows(parsed), files); err == nil {
		c.guessed = append(c.guessed, setTypes(parsed.MessageType, c.file.Messages())...)
		c.file, err = protodesc.NewFile(parsed, files)
	}
	if err == nil {
		err = files.RegisterFile(c.file)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.name, err)
	}
	return nil
}

// parseProtobuf reads a .proto file, or a descriptor in base64, as the clients for Python, Node and .NET register it.
func parseProtobuf(p part) (*descriptorpb.FileDescriptorProto, error) {
	file := new(descriptorpb.FileDescriptorProto)
	if data, err := base64.StdEncoding.DecodeString(p.text); err != nil || proto.Unmarshal(data, file) != nil {
		errs := reporter.NewHandler(nil)
		tree, err := parser.Parse(p.name, strings.NewReader(p.text), errs)
		if err != nil {
			return nil, err
		}
		parsed, err := parser.ResultFromAST(tree, true, errs)
		if err != nil {
			return nil, err
		}
		if _, err := options.InterpretUnlinkedOptions(parsed); err != nil {
			return nil, err
		}
		file = parsed.FileDescriptorProto()
	}
	file.Name, file.Service, file.Extension = &p.name, nil, nil
	return file, nil
}

// standard returns a file that comes with protoc, such as google/protobuf/timestamp.proto, or nil.
func standard(name string) protoreflect.FileDescriptor {
	found, _ := protocompile.WithStandardImports(protocompile.CompositeResolver{}).FindFileByPath(name)
	return found.Desc
}

// keepKnownImports adds the standard imports of a file to files, and removes the imports that are not there then.
func keepKnownImports(file *descriptorpb.FileDescriptorProto, files *protoregistry.Files) {
	all := file.Dependency
	public := make(map[int32]bool)
	for _, i := range file.PublicDependency {
		public[i] = true
	}
	file.Dependency, file.PublicDependency, file.WeakDependency = nil, nil, nil
	for i, name := range all {
		_, err := files.FindFileByPath(name)
		if err != nil && (standard(name) == nil || files.RegisterFile(standard(name)) != nil) {
			continue
		}
		if public[int32(i)] {
			file.PublicDependency = append(file.PublicDependency, int32(len(file.Dependency)))
		}
		file.Dependency = append(file.Dependency, name)
	}
}

// withoutShadows returns a copy in which no field has the name of a type that its message uses, as in "Product Product = 1". protoc
// looks only for types there, but package protodesc would find the field.
func withoutShadows(file *descriptorpb.FileDescriptorProto) *descriptorpb.FileDescriptorProto {
	file = proto.CloneOf(file)
	for _, m := range withNested(file.MessageType) {
		types := make(map[string]bool)
		for _, inner := range withNested([]*descriptorpb.DescriptorProto{m}) {
			for _, field := range inner.Field {
				types[field.GetTypeName()] = true
			}
		}
		for _, field := range m.Field {
			if types[field.GetName()] {
				field.Name = new(field.GetName() + "_")
			}
		}
	}
	return file
}

func withNested(messages []*descriptorpb.DescriptorProto) (all []*descriptorpb.DescriptorProto) {
	for _, m := range messages {
		all = append(append(all, m), withNested(m.NestedType)...)
	}
	return all
}

// setTypes gives each field the full name of its type. If that was not found, the field gets bytes. It returns the names of those types.
func setTypes(messages []*descriptorpb.DescriptorProto, linked protoreflect.MessageDescriptors) (unknown []string) {
	for i, m := range messages {
		for k, field := range m.Field {
			switch named := namedTypeOf(linked.Get(i).Fields().Get(k)); {
			case named == nil:
			case named.IsPlaceholder():
				unknown = append(unknown, field.GetTypeName())
				field.Type, field.TypeName, field.Options = descriptorpb.FieldDescriptorProto_TYPE_BYTES.Enum(), nil, nil
			default:
				field.TypeName = new("." + string(named.FullName()))
			}
		}
		unknown = append(unknown, setTypes(m.NestedType, linked.Get(i).Messages())...)
	}
	return unknown
}

// namedTypeOf returns the message or the enum of a field, or nil.
func namedTypeOf(f protoreflect.FieldDescriptor) protoreflect.Descriptor {
	if f.Message() != nil {
		return f.Message()
	}
	return f.Enum()
}
