import { openShared, textOf, userOf, webSocket } from "@tidemark/device";

const conversation = "conv/lunch";
const user = new URLSearchParams(location.search).get("user") ?? "alice";
const dial = webSocket("http://127.0.0.1:7405");
const device = await openShared({ user, device: "browser", dial, maxBehind: 1000 });
device.show(conversation);

function line(text: string): HTMLElement {
  const item = document.createElement("li");
  item.textContent = text;
  return item;
}

device.window(conversation, 0, 50, ({ messages, pending }) => {
  document.querySelector("ul")!.replaceChildren(
    ...messages.map((message) => line(`${userOf(message.sender)}: ${textOf(message)}`)),
    ...pending.map((operation) => line(`${user}: ${textOf(operation)} (${operation.state})`)),
  );
});

device.status(({ phase }) => {
  document.querySelector("p")!.textContent = `${user} is ${phase}`;
});

document.querySelector("form")!.addEventListener("submit", async (event) => {
  event.preventDefault();
  const input = document.querySelector("input")!;
  const payload = input.value;
  await device.send(conversation, { type: "text", payload });
  input.value = input.value.replace(payload, ""); // the user may have typed on
});
