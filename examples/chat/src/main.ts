import { DeviceError, events, webSocket } from "@tidemark/device";
import * as backend from "./backend.js";
import { find, onSubmit, submit } from "./dom.js";
import { Pane } from "./pane.js";
import { onNotificationClick } from "./push.js";
import { nextDevice, observeSeats, putSeat, seats } from "./roster.js";

const gateways = await backend.gateways();
// Server-Sent Events pass networks that let no WebSocket through.
const dialer = () => (new URLSearchParams(location.search).has("sse")
  ? events(gateways.map((url) => url.replace(/^ws/, "http")))
  : webSocket(gateways));
const panes = new Map<string, Pane>();
const form = find<HTMLFormElement>(document, "#sign-in");
const add = find(document, "#add");
const title = document.title;

/** Shows the unread messages in the tab's title. A user with several devices on the page counts once. */
function showBadge(): void {
  const byUser = new Map([...panes.values()].reverse().map((pane) => [pane.seat.user, pane.badge]));
  const badge = [...byUser.values()].reduce((sum, n) => sum + n, 0);
  const wanted = badge ? `(${badge}) ${title}` : title;
  if (document.title !== wanted) document.title = wanted;
}

/** Shows the form or the button that opens it. Without a device there is only the form. */
function showForm(wanted: boolean): void {
  form.hidden = !wanted && panes.size > 0;
  add.hidden = !form.hidden;
  find(form, "#three").hidden = panes.size > 0;
  find(form, "#cancel").hidden = panes.size === 0;
  if (!form.hidden) find(form, "input").focus();
}

async function signIn(...users: string[]): Promise<void> {
  for (const user of users) {
    const device = nextDevice();
    putSeat({ user, device, credentials: await backend.signIn(user, device) });
  }
  form.reset();
  showForm(false);
}

add.onclick = () => showForm(true);
find(form, "#cancel").onclick = () => {
  showForm(false);
  add.focus();
};
find(form, "#three").onclick = () => submit(form, () => signIn("histo", "ronin", "sydney"));
onSubmit(form, async (field) => {
  await signIn(field("user"));
  find(form.previousElementSibling!, ".network").focus();
});

observeSeats(() => {
  const all = seats();
  for (const [device, pane] of panes) {
    if (all.some((seat) => seat.device === device)) continue;
    pane.close();
    panes.delete(device);
  }
  for (const seat of all) {
    if (!panes.has(seat.device)) {
      const pane = new Pane(seat, dialer(), showBadge);
      panes.set(seat.device, pane);
      form.before(pane.element);
    }
    panes.get(seat.device)!.followSwitch();
  }
  showBadge();
  showForm(false);
});

onNotificationClick((device, conversation) => panes.get(device)?.show(conversation));

// What has arrived in a hidden tab is read when the user comes back.
document.addEventListener("visibilitychange", () => panes.forEach((pane) => pane.changed()));
// Another tab may have changed a draft.
addEventListener("storage", () => panes.forEach((pane) => pane.changed()));

// Any tab may sign a device out at any moment. What its pane has asked of it meanwhile is of no use to anybody.
addEventListener("unhandledrejection", (event) => {
  if (event.reason instanceof DeviceError && event.reason.reason === "CLOSED") event.preventDefault();
});
