// The names that scripts of tests/page/proving use, in Chromium and in Node.js.

import { hex, unhex } from "../../src/codec.ts";
import * as proving from "../../src/proving/index.ts";
import { kernel } from "../../src/proving/kernel.ts";
import { prove } from "../../src/proving/prover.ts";

/** The claim and the secrets in what `scene_text` has written. */
function scene(text: string) {
  const { secrets, terms } = JSON.parse(text, (name, value) =>
    typeof value === "string" ? (/^(place|token)$/.test(name) ? Number : BigInt)(value) : value,
  );
  return [proving.transactionClaim(secrets, terms), secrets];
}

await proving.loadKernel();
Object.assign(globalThis, proving, { hex, unhex, kernel, prove, scene });
