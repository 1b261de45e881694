"use client";

export { DeviceProvider, useDevice, type DeviceProviderProps } from "./provider.js";
export { useOpenDevice, type Opened, type Opener } from "./open.js";
export { useList, usePresence, useReceipts, useStatus, useTyping, type List } from "./observers.js";
export { useWindow, type GrowingWindow } from "./window.js";
