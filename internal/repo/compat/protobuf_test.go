//go:build gates

package compat

import "testing"

// The .proto files break no rule of buf.yaml against any release.
func TestProtobuf(t *testing.T) {
	t.Parallel()
	buf := tool(t, "github.com/bufbuild/buf/cmd/buf")
	for _, release := range Releases {
		image := cached(t, release, "protobuf.binpb", func(path string) {
			output(t, sources(t, release), buf, "build", "--output", path)
		})
		if r := try(t, inTree(t), nil, buf, "breaking", "--against", image); r.status != 0 {
			t.Errorf("breaks clients of %s:\n%s%s", release.Short(), r.stdout, r.stderr)
		}
	}
}
