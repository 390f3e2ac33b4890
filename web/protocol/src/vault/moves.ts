// All money that came into the vault for some accounts, or left it, as the chain's logs tell it.

import * as AbiEvent from "ox/AbiEvent";
import { fromNumber, type Hex, padLeft } from "ox/Hex";
import type { Eip1193, Network } from "../index.ts";
import { type Chain, ChainFault, type Log } from "./chain.ts";
import { ENTRY } from "./contracts.ts";

const WITHDRAWN = AbiEvent.from(
  "event Withdrawn(uint256 indexed number, uint256 indexed index, address indexed account, uint256 token, uint256 units, uint256 fee)",
);
// After the end of the exchange: a balance, and a deposit that came too late.
const EXITED = AbiEvent.from(
  "event Exited(uint256 indexed index, address indexed account, uint256 token, uint256 units)",
);
const REFUNDED = AbiEvent.from(
  "event Refunded(uint256 indexed index, address indexed account, uint256 token, uint256 units)",
);
const KINDS = {
  Entry: "deposit",
  Withdrawn: "withdrawal",
  Exited: "emergency exit",
  Refunded: "refund",
} as const;
const SPAN_BLOCKS_FIRST = 1n << 20n; // asked for at once; halved until the endpoint answers
const ANSWER_MS_MAX = 20_000;

/** Whoever sent the payment of a withdrawal got `fee` of its `units`. */
export interface Move {
  kind: "deposit" | "withdrawal" | "emergency exit" | "refund";
  /** For a deposit, its place in the inbox. */
  number: bigint;
  timeMs: number;
  account: string;
  token: number;
  units: bigint;
  fee: bigint;
  transaction: string;
}

interface Wanted {
  accounts: readonly string[];
  /** Withdrawals to others, by their rollup block and their place there. */
  given: readonly { rollup: number; index: number }[];
}

/** Newest first. `goOn` hears what part of the chain is read before each question; it may throw. */
export async function* moves(
  chain: Chain,
  network: Network,
  wanted: Wanted,
  goOn: (part: number) => void = () => {},
): AsyncGenerator<Move> {
  const [begin, head] = [BigInt(network.genesis.vault_block), await chain.blockNumber()];
  let span = SPAN_BLOCKS_FIRST;
  for (let last = head; last >= begin; ) {
    goOn(Number(head - last) / Number(head - begin + 1n));
    const first = last - begin < span ? begin : last - span + 1n;
    const logs = await logsOf(chain, network.vault as Hex, wanted, first, last).catch((error) => {
      if (first === last || ChainFault.of(error).kind !== "failed") throw error;
    });
    if (!logs) span = (last - first + 1n) / 2n;
    for (const log of logs ?? []) {
      const move = moveIn(log);
      if (move) yield { ...move, timeMs: 1_000 * Number(await chain.time(log.block)) };
    }
    if (logs) last = first - 1n;
  }
}

/** A public JSON-RPC endpoint in the place of a wallet, for a `Chain` that is only read. */
export function readOnly(endpoint: string): Eip1193 {
  return {
    async request({ method, params = [] }) {
      const response = await fetch(endpoint, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
        credentials: "omit",
        signal: AbortSignal.timeout(ANSWER_MS_MAX),
      }).catch(() => Promise.reject(new ChainFault("silent")));
      const { result, error } = Object(await response.json());
      if (error) throw error;
      return result;
    },
  };
}

async function logsOf(chain: Chain, vault: Hex, wanted: Wanted, first: bigint, last: bigint) {
  const ask = (...topics: unknown[]) => chain.logs(vault, topics, first, last);
  const whose = wanted.accounts.map((account) => padLeft(account as Hex));
  const places = wanted.given.map(({ rollup, index }) => [word(rollup), word(index)]);
  const isGiven = ({ topics: [, rollup, index, account] }: Log) =>
    !whose.some((own) => own === account) && places.some(([a, b]) => a === rollup && b === index);
  const rollups = [...new Set(places.map(([rollup]) => rollup))];
  const withdrawn = AbiEvent.getSelector(WITHDRAWN);
  const found = [
    ...(await ask([ENTRY, EXITED, REFUNDED].map(AbiEvent.getSelector), null, whose)),
    ...(await ask(withdrawn, null, null, whose)),
    ...(rollups.length ? await ask(withdrawn, rollups) : []).filter(isGiven),
  ];
  return found.reverse().sort((one, other) => Number(other.block - one.block));
}

/** null for a request in the inbox that moves nothing. */
function moveIn({ topics, data, transaction }: Log): Omit<Move, "timeMs"> | null {
  const event = [ENTRY, WITHDRAWN, EXITED, REFUNDED].find(
    (known) => AbiEvent.getSelector(known) === topics[0],
  );
  if (!event) throw new ChainFault("nonsense");
  const decoded = AbiEvent.decode(event, { topics, data });
  if ("kind" in decoded && decoded.kind !== 0n) return null;
  return {
    kind: KINDS[event.name],
    number: BigInt(topics[1] ?? 0),
    account: decoded.account.toLowerCase(),
    token: Number(decoded.token),
    units: decoded.units,
    fee: "fee" in decoded ? decoded.fee : 0n,
    transaction,
  };
}

function word(value: number): Hex {
  return fromNumber(value, { size: 32 });
}
