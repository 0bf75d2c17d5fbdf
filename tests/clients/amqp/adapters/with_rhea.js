// This adapter follows a plan with rhea (README.md).
"use strict";

const fs = require("fs");
const rhea = require("rhea");

const plan = JSON.parse(process.argv[2]);
const container = rhea.create_container({ id: plan.name });
const say = (value) => console.log(JSON.stringify(value));

const login = plan.certificate
  ? { cert: fs.readFileSync(plan.certificate), key: fs.readFileSync(plan.key), enable_sasl_external: true }
  : { username: plan.user, password: plan.password };
const connection = container.connect({
  transport: "tls", host: "127.0.0.1", servername: "localhost", port: plan.port, ca: fs.readFileSync(plan.ca),
  reconnect: false, ...login,
});
for (const event of ["connection_error", "sender_error", "receiver_error", "disconnected"]) {
  container.on(event, () => say("failed"));
}

function send() {
  const sender = connection.open_sender({ target: { address: plan.address }, snd_settle_mode: plan.settled ? 1 : 2 });
  sender.on("sendable", () => {
    while (plan.send.length > 0 && sender.sendable()) {
      const { properties, retain, ...fields } = plan.send.shift();
      sender.send({ ...fields, application_properties: properties, message_annotations: retain && { "x-opt-retain": true } });
    }
  });
  for (const outcome of ["accepted", "rejected", "released"]) sender.on(outcome, () => say(outcome));
}

function receive() {
  const source = {
    address: plan.address, durable: plan.durable && 2, expiry_policy: plan.never && "never",
    capabilities: plan.shared && ["shared"],
  };
  const receiver = connection.open_receiver({ name: plan.name, source, autoaccept: false, credit_window: plan.credit && 0 });
  if (plan.credit) receiver.add_credit(plan.credit);
  receiver.on("receiver_open", () => receiver.source?.address && say("attached"));
  receiver.on("receiver_close", () => say("ended"));
  receiver.on("message", ({ message, delivery }) => {
    say({
      ...message, body: String(message.body.content ?? message.body), properties: message.application_properties,
      retain: message.message_annotations?.["x-opt-retain"] ?? false, delivery_count: message.delivery_count ?? 0,
    });
    const method = { accepted: "accept", released: "release", rejected: "reject", modified: "modified" }[plan.outcomes[0]];
    if (method) delivery[method]({});
    if (plan.outcomes.length > 1) plan.outcomes.shift();
    else if (plan.end) receiver[plan.end]();
  });
}

if (plan.send) send();
else receive();
