// A signature that stands for a token's approval (ERC-2612), and saves a transaction.

import * as AbiFunction from "ox/AbiFunction";
import * as Address from "ox/Address";
import type { Hex } from "ox/Hex";
import * as Secp256k1 from "ox/Secp256k1";
import * as Signature from "ox/Signature";
import * as TypedData from "ox/TypedData";
import type { Chain } from "./chain.ts";
import { TOKEN, view } from "./contracts.ts";

const PERMIT_S = 3_600n; // how long a deposit may wait for its block
const SIGNATURE_CHARS = 2 + 2 * 65;
const TYPES = {
  Permit: [
    { name: "owner", type: "address" },
    { name: "spender", type: "address" },
    { name: "value", type: "uint256" },
    { name: "nonce", type: "uint256" },
    { name: "deadline", type: "uint256" },
  ],
} as const;

export type Permit = readonly [deadline: bigint, v: number, r: Hex, s: Hex];

export interface Allowance {
  token: Hex;
  owner: Hex;
  spender: Hex;
  value: bigint;
}

interface Terms {
  domain: TypedData.Domain;
  nonce: bigint;
  deadline: bigint;
}

/** The owner's permit; null if the token would not take it. `onAsk` hears that the wallet is asked. */
export async function signPermit(
  chain: Chain,
  allowance: Allowance,
  onAsk: () => void,
): Promise<Permit | null> {
  const terms = await termsOf(chain, allowance).catch(() => null);
  if (!terms || !(await isWorthAsking(chain, allowance, terms))) return null;
  onAsk();
  const signature = await chain.sign(allowance.owner, messageOf(allowance, terms));
  if (signature.length !== SIGNATURE_CHARS) return null;
  const permit = permitOf(signature, terms);
  return (await isTaken(chain, allowance, permit)) ? permit : null;
}

/** Tries the token with a throwaway key. DAI has all views of ERC-2612, but another `permit`. */
async function isWorthAsking(chain: Chain, allowance: Allowance, terms: Terms): Promise<boolean> {
  const kind = await chain.kindOf(allowance.owner);
  if (kind === "contract") return false;
  const privateKey = Secp256k1.randomPrivateKey();
  const owner = Address.fromPublicKey(Secp256k1.getPublicKey({ privateKey }));
  const trial = { ...allowance, owner };
  const payload = TypedData.getSignPayload(JSON.parse(messageOf(trial, { ...terms, nonce: 0n })));
  const signature = Signature.toHex(Secp256k1.sign({ payload, privateKey }));
  const permit = permitOf(signature, terms);
  if (!(await isTaken(chain, trial, permit))) return false;
  // A fallback function takes a stranger's permit too, and allows nothing.
  if (await isTaken(chain, allowance, permit)) return false;
  if (kind === "plain") return true;
  // A token with this function, such as USDC, asks an account's code (ERC-1271), not its key.
  const inputs = [owner, trial.spender, trial.value, terms.deadline, signature] as const;
  return !(await succeeds(chain, trial.token, AbiFunction.encodeData(TOKEN.permitByBytes, inputs)));
}

/** The typed data, as JSON. */
function messageOf({ owner, spender, value }: Allowance, { domain, nonce, deadline }: Terms) {
  const message = { owner, spender, value, nonce, deadline };
  const types = { EIP712Domain: TypedData.extractEip712DomainTypes(domain), ...TYPES };
  const typed = { domain, types, primaryType: "Permit", message };
  return JSON.stringify(typed, (_, item) => (typeof item === "bigint" ? `${item}` : item));
}

function permitOf(signature: Hex, { deadline }: Terms): Permit {
  const parity = Number(`0x${signature.slice(130)}`) % 27; // some wallets count from 0
  const [r, s] = [signature.slice(2, 66), signature.slice(66, 130)];
  return [deadline, 27 + parity, `0x${r}`, `0x${s}`];
}

function isTaken(chain: Chain, { token, owner, spender, value }: Allowance, permit: Permit) {
  const data = AbiFunction.encodeData(TOKEN.permit, [owner, spender, value, ...permit]);
  return succeeds(chain, token, data);
}

function succeeds(chain: Chain, to: Hex, data: Hex): Promise<boolean> {
  return chain.call({ to, data }).then(
    () => true,
    () => false,
  );
}

/** Wallets sign a domain by its fields, and tokens tell its hash: the two have to agree. */
async function termsOf(chain: Chain, { token, owner }: Allowance): Promise<Terms | null> {
  const [name, separator, nonce, version] = await Promise.all([
    view(chain, token, TOKEN.name),
    view(chain, token, TOKEN.separator),
    view(chain, token, TOKEN.nonces, owner),
    view(chain, token, TOKEN.version).catch(() => "1"),
  ]);
  const domain = { name, version, chainId: chain.id, verifyingContract: token };
  if (TypedData.domainSeparator(domain) !== separator) return null;
  // An idle chain's last block is old, and its next one has the present time.
  const [mined, now] = [await chain.time(), BigInt(Math.floor(Date.now() / 1_000))];
  return { domain, nonce, deadline: (mined > now ? mined : now) + PERMIT_S };
}
