# JNI finds these methods by their names. Nothing else is found by reflection.
-keep class tidemark.device.Native {
    native <methods>;
}
