// Uses the library as a C program does, in the current directory. The tests of package bridge cover the calls.

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tidemark.h"

// Exits unless the text has the wanted part, or both are NULL.
static void expect(int line, char *text, const char *wanted) {
    if (wanted == NULL ? text != NULL : text == NULL || strstr(text, wanted) == NULL) {
        fprintf(stderr, "line %d: got %s, want %s\n", line, text ? text : "NULL", wanted ? wanted : "NULL");
        exit(1);
    }
    tidemark_free(text);
}

#define EXPECT(text, wanted) expect(__LINE__, text, wanted)

constexpr int32_t PATIENCE_MILLIS = 60'000;
constexpr size_t TOO_LARGE = 7 << 20;

static int64_t open_client() {
    int64_t client = tidemark_create();
    const char *open = "{\"id\":1,\"call\":\"open\",\"args\":{\"options\":{\"path\":\"ann.db\",\"user\":\"ann\","
                       "\"device\":\"phone\",\"gateways\":[\"https://chat.example.com\"],\"offline\":true}}}";
    EXPECT(tidemark_send(client, open), NULL);
    EXPECT(tidemark_receive(client, PATIENCE_MILLIS), "\"result\"");
    return client;
}

static void refuses_bad_requests(int64_t client) {
    const char *bad[] = {NULL, "", "{", "[]", "null", "\xff", "{\"id\":1,\"call\":\"send\"}"};
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        EXPECT(tidemark_send(client, bad[i]), "INVALID_ARGUMENT");
    }
    static char large[TOO_LARGE + 1];
    memset(large, '[', TOO_LARGE);
    EXPECT(tidemark_send(client, large), "at most");
    EXPECT(tidemark_receive(client, 0), NULL);
}

int main() {
    int64_t first = open_client();
    refuses_bad_requests(first);
    EXPECT(tidemark_send(first, "{\"id\":2,\"call\":\"send\",\"args\":{\"timeline\":\"conv/a\","
                                "\"content\":{\"attributes\":{\"mood\":\"🌊\"}}}}"), NULL);
    EXPECT(tidemark_receive(first, PATIENCE_MILLIS), "\"result\"");

    int64_t second = open_client();
    EXPECT(tidemark_receive(first, PATIENCE_MILLIS), "\"closed\"");
    EXPECT(tidemark_send(second, "{\"id\":2,\"call\":\"outbox\"}"), NULL);
    EXPECT(tidemark_receive(second, PATIENCE_MILLIS), "🌊");
    EXPECT(tidemark_send(second, "{\"call\":\"close\"}"), NULL);
    EXPECT(tidemark_receive(second, PATIENCE_MILLIS), "CLOSED");

    int64_t gone[] = {second, 0, -1, INT64_MAX};
    for (size_t i = 0; i < sizeof gone / sizeof *gone; i++) {
        EXPECT(tidemark_receive(gone[i], -1), "\"closed\"");
        EXPECT(tidemark_send(gone[i], "{\"id\":1,\"call\":\"stats\"}"), "CLOSED");
    }
    puts("ok");
    return 0;
}
