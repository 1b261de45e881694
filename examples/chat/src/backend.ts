// The calls of chat.go. Messages never pass through it.

import { SignedOut } from "@tidemark/device";

async function call<T>(path: string, body?: object, bearer?: string): Promise<T> {
  const headers = bearer ? { Authorization: "Bearer " + bearer } : undefined;
  const request = body && { method: "POST", headers, body: JSON.stringify(body), signal: AbortSignal.timeout(20_000) };
  const response = await fetch("api/" + path, request).catch(() => undefined);
  if (response?.ok) return response.json();
  if (response?.status === 401) throw new SignedOut("This device was signed out. Wipe it, and sign in again.");
  // Any other failure may be a proxy's, whose text is not written for users.
  const refused = response && response.status < 500 && response.headers.get("Content-Type")?.startsWith("text/plain");
  if (!refused) throw new Error("The server cannot be reached. Try again later.");
  const text = (await response.text()).trim();
  throw new Error(`${text.charAt(0).toUpperCase()}${text.slice(1)}.`);
}

/** Returns the URLs of the gateways. */
export const gateways = async () =>
  (await call<string[]>("gateways")).map((url) => (url.startsWith("/") ? location.origin + url : url));

/** Returns the URL of the search server, or "" if there is none. */
export const searchServer = () => call<string>("search-server");

/** Credentials are what a device keeps of its sign-in. */
export interface Credentials {
  /** The user's name in the cluster. */
  principal: string;
  session: string;
}

export const signIn = (user: string, device: string) => call<Credentials>("sign-in", { user, device });

/** NewConversation is a group, or without a title the direct conversation with one other user. */
export interface NewConversation {
  title: string;
  members: string[];
  open: boolean;
  hide_history: boolean;
}

/** Permissions are the settings of a conversation's participants that a moderator can change. */
export interface Permissions {
  readers_react?: boolean;
  moderators_mention_all?: boolean;
}

/** Backend makes the calls of one device that is signed in. */
export class Backend {
  constructor(readonly session: string) {}

  /** Returns a new token, which gateways, the search server and the backend accept for some minutes. */
  readonly token = (): Promise<string> => call("token", {}, this.session);

  /** Ends the session of a device, its tokens and its connections. It succeeds if they have ended already. */
  async signOut(device: string): Promise<void> {
    await this.#call("sign-out", { device }).catch((error) => {
      if (!(error instanceof SignedOut)) throw error;
    });
  }

  /** Returns the id. */
  create(conversation: NewConversation): Promise<string> {
    return this.#call("conversations", conversation);
  }

  openGroups(): Promise<{ id: string; title: string }[]> {
    return this.#call("open-groups", {});
  }

  join(conversation: string): Promise<string> {
    return this.#call("join", { conversation });
  }

  leave(conversation: string): Promise<string> {
    return this.#call("leave", { conversation });
  }

  add(conversation: string, members: string[]): Promise<string> {
    return this.#call("members", { conversation, members });
  }

  remove(conversation: string, user: string): Promise<string> {
    return this.#call("remove", { conversation, user });
  }

  rename(conversation: string, title: string): Promise<string> {
    return this.#call("rename", { conversation, title });
  }

  /** Makes later messages disappear after some seconds, or with 0 lets them stay. */
  setTimer(conversation: string, seconds: number): Promise<string> {
    return this.#call("timer", { conversation, seconds });
  }

  setPermissions(conversation: string, permissions: Permissions): Promise<string> {
    return this.#call("permissions", { conversation, ...permissions });
  }

  /** Has the bot answer a message of the user. */
  ask(conversation: string, seq_id: number): Promise<string> {
    return this.#call("ask", { conversation, seq_id });
  }

  /** Returns the key of the push server, or "" if there is none. */
  pushKey(): Promise<string> {
    return this.#call("push-key", {});
  }

  /** Has notifications of this device go to a subscription, or without one to none. */
  subscribe(subscription?: PushSubscription): Promise<string> {
    return this.#call("subscription", { subscription });
  }

  async #call<T>(path: string, body: object): Promise<T> {
    return call(path, body, await this.token());
  }
}
