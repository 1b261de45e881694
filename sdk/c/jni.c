//go:build android || tidemark_jni

// The native methods of the Kotlin class tidemark.device.Native. Texts cross as arrays of bytes: the strings of JNI are
// in a modified UTF-8, which writes emoji differently.

#include <jni.h>
#include <stdlib.h>
#include <string.h>

#include "tidemark.h"

// Frees the text. If there is no memory for the array, the JVM throws.
static jbyteArray to_array(JNIEnv *env, char *text) {
    if (text == NULL) {
        return NULL;
    }
    jsize length = (jsize)strlen(text);
    jbyteArray array = (*env)->NewByteArray(env, length);
    if (array != NULL) {
        (*env)->SetByteArrayRegion(env, array, 0, length, (const jbyte *)text);
    }
    tidemark_free(text);
    return array;
}

JNIEXPORT jlong JNICALL Java_tidemark_device_Native_create(JNIEnv *env, jobject self) {
    return tidemark_create();
}

JNIEXPORT jbyteArray JNICALL Java_tidemark_device_Native_send(JNIEnv *env, jobject self, jlong client,
                                                              jbyteArray request) {
    if (request == NULL) {
        return to_array(env, tidemark_send(client, NULL));
    }
    jsize length = (*env)->GetArrayLength(env, request);
    char *text = malloc((size_t)length + 1);
    if (text == NULL) {
        jclass error = (*env)->FindClass(env, "java/lang/OutOfMemoryError");
        if (error != NULL) {
            (*env)->ThrowNew(env, error, "no memory for a request");
        }
        return NULL;
    }
    (*env)->GetByteArrayRegion(env, request, 0, length, (jbyte *)text);
    text[length] = '\0';
    char *refusal = tidemark_send(client, text);
    free(text);
    return to_array(env, refusal);
}

JNIEXPORT jbyteArray JNICALL Java_tidemark_device_Native_receive(JNIEnv *env, jobject self, jlong client,
                                                                 jint timeout_millis) {
    return to_array(env, tidemark_receive(client, timeout_millis));
}
