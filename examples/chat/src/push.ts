// Web Push for the devices of the page. They share the one subscription that a browser has for a site.

import type { Backend } from "./backend.js";
import { putSeat, seats } from "./roster.js";

const workerURL = "service-worker.js";

interface TrustedTypes {
  createPolicy(name: string, rules: { createScriptURL(): string }): { createScriptURL(url: string): string };
}

/** The page's security policy wants the address of a script as a trusted type, where the browser has those. */
const policy = (globalThis as { trustedTypes?: TrustedTypes }).trustedTypes
  ?.createPolicy("service-worker", { createScriptURL: () => workerURL });

/** Returns the browser's subscription for the key of a push server. */
async function subscribe(key: string): Promise<PushSubscription> {
  await navigator.serviceWorker.register(policy?.createScriptURL(workerURL) ?? workerURL);
  const { pushManager } = await navigator.serviceWorker.ready;
  const options = { userVisibleOnly: true, applicationServerKey: key };
  try {
    return await pushManager.subscribe(options);
  } catch (error) {
    if ((error as Error).name !== "InvalidStateError") throw error;
    await (await pushManager.getSubscription())?.unsubscribe(); // it is for an earlier key
    return pushManager.subscribe(options);
  }
}

/** Notifications is the switch of one device. */
export class Notifications {
  #key = "";

  constructor(readonly device: string, readonly backend: Backend) {}

  get on(): boolean {
    return seats().some((seat) => seat.device === this.device && seat.push);
  }

  /** Reports whether the browser and the backend have push. Call it first. */
  async arePossible(): Promise<boolean> {
    if ("PushManager" in globalThis) this.#key = await this.backend.pushKey();
    return !!this.#key;
  }

  /** Follows a browser that has replaced the subscription, or a user who has taken the permission back. */
  async renew(): Promise<void> {
    if (this.on && Notification.permission === "granted") await this.backend.subscribe(await subscribe(this.#key));
    else if (this.on) await this.turnOff();
  }

  /** Call it from a click: browsers ask for the permission only then. */
  async turnOn(): Promise<void> {
    if ((await Notification.requestPermission()) !== "granted") {
      throw new Error("The browser blocks the notifications of this site.");
    }
    await this.backend.subscribe(await subscribe(this.#key));
    this.#note(true);
  }

  /** The last device also ends the browser's subscription. That works without the backend. */
  async turnOff(): Promise<void> {
    const isLast = !seats().some((seat) => seat.push && seat.device !== this.device);
    if (isLast) {
      const registration = await navigator.serviceWorker.getRegistration();
      await (await registration?.pushManager.getSubscription())?.unsubscribe();
      this.#note(false);
    }
    await this.backend.subscribe();
    this.#note(false);
  }

  #note(push: boolean): void {
    const seat = seats().find((other) => other.device === this.device);
    if (seat) putSeat({ ...seat, push });
  }
}

/** Calls `open` when a click on a notification has brought the user to the page, now or later. */
export function onNotificationClick(open: (device: string, conversation: string) => void): void {
  const follow = (): void => {
    const asked = new URLSearchParams(location.hash.slice(1));
    const [device, conversation] = [asked.get("device"), asked.get("conversation")];
    if (!device || !conversation) return;
    history.replaceState(null, "", location.pathname + location.search);
    open(device, conversation);
  };
  addEventListener("hashchange", follow);
  follow();
}
