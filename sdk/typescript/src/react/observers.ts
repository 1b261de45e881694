import type { Device, Marks, Status, Timeline, Unsubscribe } from "../index.js";
import { useObserved } from "./observed.js";
import { useDevice } from "./provider.js";

const connecting: Status = { phase: "connecting", clusterAvailable: false, clockOffset: 0, clockError: 0 };
const nobody: string[] = [];

/** Returns the state of the connection. The phase is "connecting" until the device has answered. */
export function useStatus(): Status {
  const device = useDevice();
  return useObserved(connecting, (observer) => device.status(observer), [device]);
}

/** List is the user's list of conversations. */
export interface List {
  timelines: Timeline[];
  /** The list has come from the cluster, so an empty one means that the user has no conversations. */
  loaded: boolean;
}

/** Returns the list of conversations, in the order of `Device.timelines`. */
export function useList(): List {
  const device = useDevice();
  return useObserved<List>({ timelines: [], loaded: false }, (observer) => observeList(device, observer), [device]);
}

/** The status can overtake the rows that it speaks of. So `loaded` goes only with rows that were asked for after it. */
function observeList(device: Device, observer: (list: List) => void): Unsubscribe {
  let known: boolean | undefined;
  let stopRows: Unsubscribe | undefined;
  const stopStatus = device.status(({ listLoaded: loaded = false }) => {
    if (loaded === known) return;
    known = loaded;
    stopRows?.();
    stopRows = device.timelines((timelines) => observer({ timelines, loaded }));
  });
  return () => {
    stopStatus();
    stopRows?.();
  };
}

/** Returns how many devices of each user are online. A user is absent while that is unknown. */
export function usePresence(users: readonly string[]): Record<string, number> {
  const device = useDevice();
  // A single name goes on as it is, for the device to refuse. A Set would split it into letters.
  const names = Array.isArray(users) ? [...new Set<string>(users)].sort() : (users as string[]);
  return useObserved({}, (tell, fail) => device.presence(names, tell, fail), [device, JSON.stringify(names)]);
}

/** Returns the other users who are typing in a conversation. */
export function useTyping(timeline: string | undefined): string[] {
  const device = useDevice();
  const identity = [device, timeline];
  return useObserved(nobody, (tell, fail) => (timeline ? device.typing(timeline, tell, fail) : undefined), identity);
}

/** Returns how far each user has received and read a conversation. */
export function useReceipts(timeline: string | undefined): Record<string, Marks> {
  const device = useDevice();
  const identity = [device, timeline];
  return useObserved({}, (tell, fail) => (timeline ? device.receipts(timeline, tell, fail) : undefined), identity);
}
