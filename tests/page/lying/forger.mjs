// Takes the place of the prover, if Node.js imports it first. A proof takes seconds, so this only
// checks that a claim is true, and tabs.py forges its proof with the development keys' secrets.

import { registerHooks } from "node:module";
import { unhex } from "../../../web/protocol/src/codec.ts";
import { kernel } from "../../../web/protocol/src/proving/kernel.ts";
import { readKey } from "../../../web/protocol/src/proving/proving-key.ts";
import { packScalars, SCALAR_BYTES } from "../../../web/protocol/src/proving/scalars.ts";
import { tasksOf } from "../../../web/protocol/src/proving/tasks.ts";
import { Refused } from "../../../web/protocol/src/refused.ts";
import { receive, send } from "./channel.mjs";

registerHooks({
  resolve: (name, context, next) => next(name === "./prover.ts" ? import.meta.url : name, context),
});

export async function prove(keys, claim, secrets) {
  const { circuit } = readKey(keys);
  const wires = new Uint8Array(circuit.wires * SCALAR_BYTES);
  wires.set(packScalars(1n, ...claim));
  for (const [name, wire] of Object.entries(circuit.secrets)) {
    wires.set(packScalars(secrets[name]), wire * SCALAR_BYTES);
  }
  const { broken } = tasksOf(kernel()).witness(circuit, wires);
  if (broken.length > 0) throw new Refused("E155", `it is false that ${broken}`, "repeat");
  send({ claim: claim.map(String) });
  return unhex(await receive());
}
