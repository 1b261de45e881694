import { openShared, textOf, userOf, type Dialer, type Event, type Phase } from "@tidemark/device";
import { Account } from "./account.js";
import { Backend, signIn } from "./backend.js";
import { showCreate, showMembers } from "./dialogs.js";
import { copyOf, find, h, sentenceOf, setText } from "./dom.js";
import { Drafts } from "./drafts.js";
import { nameOf } from "./names.js";
import { Notifications } from "./push.js";
import { isCut, putSeat, removeSeat, setCut, type Seat } from "./roster.js";
import { Sidebar } from "./sidebar.js";
import { Thread } from "./thread.js";

const phases: Record<Phase, string> = {
  connecting: "Connecting", online: "Online", offline: "Offline", stopped: "Stopped", failed: "Failed",
};

/** Pane is one device on the page, with its own store and connection. */
export class Pane {
  readonly element = copyOf("device");
  /** It is missing until the store is open, and if that fails. */
  #parts?: { account: Account; sidebar: Sidebar; thread: Thread };
  readonly #drafts: Drafts;
  #notifications?: Notifications;
  #cut = false;
  #frame = 0;

  constructor(readonly seat: Seat, dial: Dialer, readonly showBadge: () => void) {
    this.#drafts = new Drafts(seat.device);
    const name = `${seat.user}’s ${seat.device.split("-")[0]}`;
    this.element.ariaLabel = this.#find("h2").textContent = name;
    const network = this.#find<HTMLInputElement>(".network");
    network.onchange = () => setCut(seat.device, !network.checked);
    this.#find(".sign-out").onclick = () => this.#signOut();
    this.#open(dial).catch((error) => setText(this.#find(".trouble"), sentenceOf(error)));
  }

  /** Follows the switches of the network and of notifications, which any tab may have moved. */
  followSwitch(): void {
    this.#find(".notify").ariaPressed = String(!!this.#notifications?.on);
    const cut = isCut(this.seat.device);
    this.#find<HTMLInputElement>(".network").checked = !cut;
    if (!this.#parts || cut === this.#cut) return;
    this.#cut = cut;
    setText(this.#find(".trouble"), "");
    void this.#parts.account.device.setOnline(!cut);
  }

  get badge(): number {
    return this.#parts?.account.badge ?? 0;
  }

  /** Renders before the next frame. Changes until then come together. */
  readonly changed = (): void => {
    this.showBadge(); // a tab in the background gets no frames
    this.#frame ||= requestAnimationFrame(() => {
      this.#frame = 0;
      this.#render();
    });
  };

  /** Opens a conversation, now or as soon as the store is open. */
  show(conversation: string): void {
    sessionStorage.setItem(this.seat.device, conversation);
    this.#parts?.thread.open(conversation, 0);
    this.element.scrollIntoView();
  }

  /** Takes the pane off the page. */
  close(): void {
    this.element.remove();
    sessionStorage.removeItem(this.seat.device);
    this.#drafts.clear();
    void this.#parts?.account.device.close();
  }

  #find<E extends HTMLElement = HTMLElement>(selector: string): E {
    return find(this.element, selector);
  }

  async #open(dial: Dialer): Promise<void> {
    const { user, device: name } = this.seat;
    if (!this.seat.credentials) {
      this.seat.credentials = await signIn(user, name);
      putSeat(this.seat);
    }
    const { principal, session } = this.seat.credentials;
    const backend = new Backend(session);
    this.#cut = isCut(name);
    const device = await openShared({
      user: principal, device: name, token: backend.token, appVersion: "chat",
      maxBehind: 1000, withoutPushes: true, dial, offline: this.#cut,
      onEvent: (event) => this.#take(event),
    });
    const account = new Account(principal, device, backend, this.#drafts, this.changed);
    const thread = new Thread(this.#find(".thread"), account);
    const sidebar = new Sidebar(this.#find(".side"), account, (...place) => thread.open(...place));
    this.#parts = { account, sidebar, thread };
    this.#find(".new").onclick = () => showCreate(account, (id) => thread.open(id, 0));
    this.#find(".members").onclick = () => showMembers(account.current!);
    this.#find(".back").onclick = () => {
      const id = account.openId;
      account.open("");
      this.#render();
      sidebar.focus(id);
    };
    account.open(sessionStorage.getItem(name) ?? "");
    void this.#offerNotifications(new Notifications(name, backend));
    this.followSwitch();
  }

  async #offerNotifications(notifications: Notifications): Promise<void> {
    this.#notifications = notifications;
    // The chat works without them, so a backend that does not answer only leaves the button out.
    if (!(await notifications.arePossible().catch(() => false))) return;
    const [button, trouble] = [this.#find(".notify"), this.#find(".trouble")];
    const report = (error: Error) => setText(trouble, sentenceOf(error));
    button.hidden = false;
    button.onclick = () => {
      setText(trouble, "");
      (notifications.on ? notifications.turnOff() : notifications.turnOn()).catch(report);
    };
    await notifications.renew().catch(report);
  }

  #take(event: Event): void {
    const account = this.#parts?.account;
    account?.take(event);
    if (event.kind === "history_changed") {
      setText(this.#find(".trouble"), "The cluster was restored or replaced. This device now follows its history.");
    }
    if (event.kind === "refused" && ["OUTDATED", "INHERITED"].includes(event.reason)) {
      const title = account?.conversations.find((c) => c.id === event.timeline)?.title ?? "your settings";
      setText(this.#find(".trouble"), `Your change to ${title} was dropped, because something else changed first.`);
    }
    if (event.kind !== "arrived" || event.timeline !== account?.openId || event.new.type !== "text") return;
    if (account.blocks.includes(userOf(event.new.sender))) return;
    // The list of messages is no live region: a screen reader would also read older messages as they load.
    const [announcer, sender] = [this.#find(".announcer"), nameOf(event.new.sender)];
    const place = { "data-in": event.timeline, "data-at": event.new.seq_id };
    if (sender !== account.user) announcer.append(h("span", place, `${sender}: ${textOf(event.new)} `));
    if (announcer.childElementCount > 10) announcer.firstElementChild!.remove();
  }

  #render(): void {
    if (!this.#parts || !this.element.isConnected) return;
    const { account, sidebar, thread } = this.#parts;
    const { status, outbox, current } = account;
    const phase = status?.phase ?? "connecting";
    this.element.dataset.phase = phase;
    const waiting = phase !== "online" && outbox.length ? ` · ${outbox.length} to send` : "";
    const leaderless = phase === "online" && !status?.clusterAvailable;
    const state = phase === "online" && !status?.caughtUp ? "Updating…" : phases[phase] + waiting;
    setText(this.#find(".phase"), leaderless ? "Waiting for the cluster" : state);
    const ended = phase === "failed" || phase === "stopped";
    if (ended && status?.error) setText(this.#find(".trouble"), sentenceOf(status.error));
    if (phase === "failed") return;
    for (const needsBackend of [".new", ".members"]) this.#find<HTMLButtonElement>(needsBackend).disabled = this.#cut;
    this.element.classList.toggle("open", !!current);
    sessionStorage.setItem(this.seat.device, account.openId);
    for (const told of this.#find(".announcer").querySelectorAll("span")) {
      if (told.dataset.in !== current?.id || current?.lacksText(Number(told.dataset.at))) told.remove();
    }
    account.watch();
    void sidebar.render();
    if (current) thread.render(current);
  }

  async #signOut(): Promise<void> {
    const account = this.#parts?.account;
    const unsent = account?.outbox.length || !this.#drafts.isEmpty;
    if (unsent && !confirm("Sign out, and lose the drafts and messages that this device has not sent?")) return;
    const { user, device, credentials } = this.seat;
    if (this.#notifications?.on) await this.#notifications.turnOff().catch(console.warn);
    // Disconnecting reports the last read marks, which the cluster would refuse afterwards.
    await account?.device.setOnline(false).catch(() => {});
    try {
      if (credentials) await new Backend(credentials.session).signOut(device);
    } catch {
      const question = "The server cannot be reached, so the session cannot be ended. Wipe this device anyway?";
      if (!confirm(question)) return account?.device.setOnline(!this.#cut);
    }
    await account?.device.logout().catch(() => {}); // a store that has failed is deleted all the same
    indexedDB.deleteDatabase(`tidemark/${credentials?.principal ?? user}#${device}`);
    removeSeat(device);
  }
}
