// This is the C library of the device layer. tidemark.h describes its functions, and package bridge does their work.
package main

/*
#include <stdlib.h>
#include <string.h>
#include "tidemark.h"

// Go has no const, and the compiler compares the exported functions with the header.
typedef const char const_char;
*/
import "C"

import (
	"time"
	"unsafe"

	"tidemark/sdk/c/internal/bridge"
)

var library bridge.Library

//export tidemark_create
func tidemark_create() C.int64_t { return C.int64_t(library.Create()) }

//export tidemark_send
func tidemark_send(client C.int64_t, request *C.const_char) *C.char {
	var text []byte
	if request != nil {
		text = C.GoBytes(unsafe.Pointer(request), C.int(C.strnlen(request, bridge.MaxRequestBytes+1)))
	}
	return forApp(library.Send(int64(client), text))
}

//export tidemark_receive
func tidemark_receive(client C.int64_t, timeoutMillis C.int32_t) *C.char {
	return forApp(library.Receive(int64(client), time.Duration(timeoutMillis)*time.Millisecond))
}

//export tidemark_free
func tidemark_free(text *C.char) { C.free(unsafe.Pointer(text)) }

func forApp(text []byte) *C.char {
	if text == nil {
		return nil
	}
	return C.CString(string(text))
}

func main() {}
