/*
 * The device layer of Tidemark for native apps: a local store of a user's conversations that works offline, and keeps
 * itself in sync with a gateway. docs/reference/c-library.md lists all requests and messages.
 *
 * The app sends requests, and receives messages in a loop. Both are JSON in UTF-8, with a NUL at the end:
 *
 *   > {"id":1,"call":"open","args":{"options":{"path":"a.db","user":"ann","device":"phone","gateways":["https://g"]}}}
 *   < {"type":"result","id":1}
 *   < {"type":"socketOpen","socket":1,"url":"wss://g/v1/connect","protocols":["tidemark.v2.proto", ...]}
 *   > {"call":"socketOpened","args":{"socket":1,"protocol":"tidemark.v2.proto"}}
 *   > {"call":"close"}
 *   < {"type":"closed","error":{"reason":"CLOSED","message":"the device is closed"}}
 *
 * The library opens no connection, and never calls the app. It asks for WebSockets and tokens by messages.
 * Any thread may call any function. Do not unload the library, and do not use it in the child of a fork.
 */
#ifndef TIDEMARK_H
#define TIDEMARK_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/*
 * Returns the handle of a new client. It is positive, and is never used for another. The first request is "open". The
 * client lasts until "close" or "logout", or until another client of this process opens the same path.
 */
int64_t tidemark_create(void);

/*
 * Hands a request to a client, which copies it. Requests run in the order in which they were accepted.
 *
 * Returns NULL if it is accepted. A request with an id then ends with one message "result" or "error".
 * Otherwise nothing has happened, and it returns {"reason":...,"message":...} for tidemark_free:
 *
 *   INVALID_ARGUMENT   NULL, bad JSON, more than 6 MiB, an unknown call or argument, or an id that is in use
 *   CLOSED, REOPENED   the handle is closed, or has never existed
 *   BUSY               1,024 requests, or 16 MiB of them, are under way
 *
 * It waits for neither the disk nor the network. Only "socketReceived" waits while the device is behind with storing.
 */
char *tidemark_send(int64_t client, const char *request);

/*
 * Returns the next message of a client for tidemark_free, or NULL if none has come within the timeout. It does not
 * wait if that is 0, and waits without end if it is negative. Use one thread for a client, since the order matters.
 *
 * The last message has the type "closed". A handle that is closed or unknown returns such a message at once, each time.
 */
char *tidemark_receive(int64_t client, int32_t timeout_millis);

/* Frees a text that the library has returned, once. It does nothing for NULL. */
void tidemark_free(char *text);

#ifdef __cplusplus
}
#endif

#endif
