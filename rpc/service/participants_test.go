package service

import (
	"reflect"
	"testing"

	"tidemark"
	"tidemark/internal/auth/access"
)

// Leaving needs no verb, so no other change may come with it.
func TestALeaveChangesNothingElse(t *testing.T) {
	t.Parallel()
	ann := access.NewRules().Permissions("ann")
	leave := tidemark.ParticipantChange{Remove: []tidemark.Principal{"ann"}}
	if !leaves(ann, &leave) {
		t.Error("ann cannot leave")
	}
	for field := range reflect.TypeOf(leave).Fields() {
		if field.Name == "AddedBy" { // it concerns only the users of Add
			continue
		}
		change := leave
		switch value := reflect.ValueOf(&change).Elem().FieldByIndex(field.Index); value.Kind() {
		case reflect.Pointer:
			value.Set(reflect.New(field.Type.Elem()))
		case reflect.Slice:
			value.Set(reflect.Append(value, reflect.Zero(field.Type.Elem())))
		case reflect.Bool:
			value.SetBool(true)
		default:
			t.Fatalf("the test has no value for %s", field.Name)
		}
		if leaves(ann, &change) {
			t.Errorf("whoever leaves may also change %s", field.Name)
		}
	}
}
