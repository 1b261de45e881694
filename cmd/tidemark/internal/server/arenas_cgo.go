//go:build cgo && linux

package server

// C allocates the blocks of Pebble's cache, on whichever thread needs one. glibc keeps up to eight
// arenas for each processor and returns little memory from the middle of an arena, so the process
// held more than twice the memory in use. The limit must be set before Go starts a thread, because
// a thread keeps its arena. Even a second arena can waste half of the cache's size, so only a machine
// with many processors, whose threads would wait for one arena's lock, has it.
// An operator's own MALLOC_ARENA_MAX stays in force.

/*
#include <malloc.h>
#include <stdlib.h>
#include <unistd.h>

#ifdef __GLIBC__ // other C libraries have no arenas
__attribute__((constructor)) static void limit_arenas(void) {
	if (getenv("MALLOC_ARENA_MAX") == NULL)
		mallopt(M_ARENA_MAX, sysconf(_SC_NPROCESSORS_ONLN) > 8 ? 2 : 1);
}
#endif
*/
import "C"
