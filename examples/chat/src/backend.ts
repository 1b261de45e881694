// The calls of chat.go. Messages never pass through it.

async function call<T>(path: string, body?: object): Promise<T> {
  const response = await fetch("api/" + path, body && { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Returns the URLs of the gateways. */
export const gateways = () => call<string[]>("gateways");

/** Returns the URL of the search server, or "" if there is none. */
export const searchServer = () => call<string>("search-server");

/** Has a user join the open groups. */
export const signIn = (user: string) => call("sign-in", { user });

/** Returns the id of a new group, or without a title that of the direct conversation of two people. */
export const create = (title: string, members: string[]) => call<string>("conversations", { title, members });

/** Adds members to a group. */
export const join = (conversation: string, members: string[]) => call("members", { conversation, members });
