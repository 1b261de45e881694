import type { Device } from "../device.js";
import type { Status, Unsubscribe } from "../engine.js";

/** NetworkState is what expo-network and NetInfo tell. */
export interface NetworkState {
  type?: string;
  isConnected?: boolean | null;
  isInternetReachable?: boolean | null;
}

/** NetworkSubscribe is `addNetworkStateListener` of expo-network, or `addEventListener` of NetInfo. */
export type NetworkSubscribe = (listener: (state: NetworkState) => void) => { remove(): void } | Unsubscribe;

/**
 * Has a device connect again at once when the phone's network changes. It never takes the device offline: a phone may
 * reach its gateway without the internet, and an app in the background may miss the network's return. A device that is
 * offline, stopped or suspended stays so.
 */
export function followNetwork(device: Pick<Device, "status" | "setOnline">, subscribe: NetworkSubscribe): Unsubscribe {
  let status: Status | undefined;
  let before: NetworkState | undefined;
  const subscription = subscribe((now) => {
    // Both modules also tell the state at the start, and details such as the strength of the signal.
    const moved = before && (now.type !== before.type || now.isConnected !== before.isConnected);
    const improved = now.isConnected && (!before || (now.isInternetReachable && !before.isInternetReachable));
    before = now;
    if (status?.phase !== "online" && status?.phase !== "connecting") return;
    // The call fails only if the device has ended meanwhile, which its status tells.
    if (moved || (improved && status.error)) device.setOnline(true).catch(() => {});
  });
  const stopStatus = device.status((latest) => (status = latest));
  return () => {
    stopStatus();
    if (typeof subscription === "function") subscription();
    else subscription.remove();
  };
}
