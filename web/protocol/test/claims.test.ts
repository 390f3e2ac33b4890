import assert from "node:assert/strict";
import { test } from "node:test";
import { allClaims } from "../src/claims.ts";
import type { Query } from "../src/endpoint.ts";

const claim = (rollup: number, is_dust = false) => ({ rollup, index: 0, is_dust });

/** A node with these answers by cursor; that without a cursor is under "". */
function node(answers: Record<string, object>) {
  const get = async <T>(_path: string, query?: Query) => answers[`${query?.before ?? ""}`] as T;
  return { node: "http://node", get };
}

test("pages give each withdrawal once, without dust", async () => {
  const answers = {
    "": { withdrawals: [claim(9, true), claim(1)], given: [claim(8)], next: 10 },
    10: { withdrawals: [claim(7)], given: [claim(8)], next: 7 },
    7: { withdrawals: [claim(1)], given: [claim(2)], next: null },
  };
  assert.deepEqual(await allClaims(node(answers), "0x"), {
    withdrawals: [claim(7), claim(1)],
    given: [claim(8), claim(2)],
  });
});

test("a list without further pages takes one request", async () => {
  const found = await allClaims(node({ "": { withdrawals: [claim(1)] } }), "0x");
  assert.deepEqual(found, { withdrawals: [claim(1)], given: [] });
});

test("a list that does not end is given up", async () => {
  const page = { withdrawals: [], given: [], next: 5 };
  await assert.rejects(allClaims(node({ "": page, 5: page }), "0x"), { code: "E443" });
});
