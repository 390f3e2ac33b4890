// Runs the page's module for the vault on behalf of test_vault.py, whose wallet answers on stdin.

import { createInterface } from "node:readline";
import { Pins } from "../../web/protocol/src/trust/pins.ts";
import { Records } from "../../web/protocol/src/trust/records.ts";
import { Chain, ChainFault, Vault } from "../../web/protocol/src/vault/index.ts";

const { network, owner, task, ...given } = JSON.parse(process.argv[2]);
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const wallet = {
  async request({ method, params }) {
    console.log(JSON.stringify({ method, params }));
    const answer = JSON.parse((await lines.next()).value);
    if (answer.error) throw answer.error;
    return answer.result;
  },
};
network.pins = new Pins({ ...network, records: new Records() });
const vault = new Vault(new Chain(wallet, network.chainId), network, owner);

const TASKS = {
  async deposit({ token, units }) {
    const permit = await vault.allow(token, BigInt(units));
    const made = await vault.depositBy(await vault.deposit(token, BigInt(units), permit));
    return { ...made, units: Number(made.units) };
  },
  async depositAll({ token }) {
    const units = (await vault.held(token)) - (await vault.gasReserve(token));
    return this.deposit({ token, units });
  },
  async claim({ claim }) {
    const before = await vault.isClaimed(claim.rollup, claim.index);
    await vault.claim(claim);
    return [before, await vault.isClaimed(claim.rollup, claim.index)];
  },
};

const outcome = await TASKS[task](given).catch((error) => {
  if (!(error instanceof ChainFault)) throw error;
  return error.kind;
});
console.log(JSON.stringify({ outcome }));
