import { createContext, createElement, useContext, type ReactElement, type ReactNode } from "react";
import type { Device } from "../device.js";
import { DeviceError } from "../errors.js";

const Context = createContext<Device | undefined>(undefined);

/** DeviceProviderProps are the properties of DeviceProvider. */
export interface DeviceProviderProps {
  device: Device | undefined;
  /** Is shown instead of the children while there is no device. */
  fallback?: ReactNode;
  children?: ReactNode;
}

/** Gives a device to the hooks of its children. It neither opens nor closes it. */
export function DeviceProvider({ device, fallback, children }: DeviceProviderProps): ReactElement {
  // Without the key, a fallback with the same components would inherit the state of the former user's children.
  return createElement(Context.Provider, { value: device, key: String(!device) }, device ? children : fallback);
}

/** Returns the device of the nearest DeviceProvider. */
export function useDevice(): Device {
  const device = useContext(Context);
  if (!device) throw new DeviceError("INVALID_ARGUMENT", "this hook works only in the children of a DeviceProvider");
  return device;
}
