// A withdrawal from the owner's signature until the tokens are on the chain.

import {
  allClaims,
  type Claims,
  type ClaimView,
  type EnvelopeView,
  isRefused,
  Refused,
  type SignedWithdrawal,
  type Status,
  sendWithdrawal,
  signWithdrawal,
  type Token,
  type WithdrawalWait,
} from "@outcry/protocol";
import { checkPayout, lastRollup } from "@outcry/protocol/payouts";
import { isCoin, type Vault } from "@outcry/protocol/vault";
import { api, network } from "../app/connection.ts";
import { warnIfInterrupted } from "../app/interruptions.ts";
import { explain } from "../app/notices.ts";
import { checkParameters, governedNetwork } from "../app/parameters.ts";
import { t } from "../app/texts.ts";
import { drawnUnits, freeUnits, idleUnits } from "../orders/margin/backing.ts";
import { smaller } from "../orders/margin/leverage.ts";
import { removing } from "../orders/margin/operations.ts";
import { carryOutAll, inTurn, refreshFunds } from "../orders/sending.ts";
import { money } from "../orders/wording.ts";
import { detectContract, enterChain, failSigning, type Owner, presentOwner } from "./owner.ts";
import { chainPace } from "./pace.ts";
import { followRequest, requestWithdrawal } from "./requests.ts";
import { address, isContract } from "./session.ts";
import { advance, begin, forget, type Transfer, transfers } from "./transfers.ts";

const EXECUTION_MS = 2_000;
const SIGNING_MS = 3_000; // for validators to sign a rollup block, and to send it
const ROLLUP_MS_MAX = 6 * 3_600_000; // there is a rollup block at least so often
const ADOPTED_MAX = 8; // anybody can send you withdrawals: only the largest are shown
const SPREAD_MS = 4_000; // a signed withdrawal that is not executed by then is sent again
const DRAW_MS = 10_000; // a draw that another tab has begun gets so long to be executed
const SPREAD_NODES_MAX = 4;
const GUARDED_VAULT = 3;
const [REPEATED, UNKNOWN] = ["E114", "E404"];
const EXECUTED = ["executed", "committed", "final"];

/** The withdrawals for which this tab is drawing on the cross margin, by their ids. */
const drawingHere = new Set<string>();

export interface Terms {
  /** The part of the withdrawal that is offered to the sender of the payment. */
  fee: bigint;
  /** Whether validators send it; otherwise its owner claims it. */
  isSent: boolean;
}

export function termsOf(token: number, units: bigint): Terms {
  const payoutFee = askedFee(token);
  const isOffered = payoutFee !== null && 2n * payoutFee <= units; // no fee may be more than half
  // A contract that claims gets the fee back; offering it still causes a rollup block.
  return { fee: isOffered ? payoutFee : 0n, isSent: isOffered && canBeSent(token) };
}

/** The node's estimate for a withdrawal; undefined if it gives none. */
export function waitOf(account: string, token: number, units: bigint) {
  const path = `/v1/accounts/${account}/withdrawal-wait`;
  return api.get<WithdrawalWait>(path, { token, units: `${units}` }).catch(() => undefined);
}

export async function expectedOfWithdrawal(
  vault: Vault,
  token: number,
  { fee, isSent }: Terms,
): Promise<Transfer["expectedMs"]> {
  const [{ blockMs, noticeMs }, windowMs] = await Promise.all([
    chainPace(vault.chain),
    hasAllowance() ? 0 : vault.windowMs(),
  ]);
  const [{ epochMs }, { exchange }] = [network, network.genesis];
  const causesRollup = fee >= (askedFee(token) ?? 0n);
  return {
    executing: isContract.peek() ? noticeMs : EXECUTION_MS,
    rolling: causesRollup ? Number(exchange.rollup_interval_ms) : Math.min(epochMs, ROLLUP_MS_MAX),
    committing: SIGNING_MS + blockMs + noticeMs + windowMs,
    ...(isSent ? { paying: blockMs } : {}),
  };
}

/** Add to the usual times the delays that the node expects for one amount. */
export function delayed(
  usual: Transfer["expectedMs"],
  wait?: WithdrawalWait,
): Transfer["expectedMs"] {
  if (!wait) return usual;
  const { rolling = 0, committing = 0 } = usual;
  return {
    ...usual,
    rolling: rolling + (Math.max(wait.limit_wait_ms, wait.rollup_wait_ms) || 0),
    committing: committing + (hasAllowance() ? Number(wait.window_wait_ms) || 0 : 0),
  };
}

/** Without an allowance every withdrawal waits for the vault's window. */
function hasAllowance(): boolean {
  return network.genesis.exchange.vault_version >= GUARDED_VAULT;
}

/** Ends when a node has taken it; `followWithdrawal` does the rest. `onBegun` hears its id. */
export async function withdraw(token: Token, units: bigint, onBegun: (id: string) => void) {
  const owner = presentOwner();
  const { account, vault } = owner;
  const shownFee = askedFee(token.id);
  await Promise.all([enterChain(owner), checkParameters()]);
  const isRequested = await detectContract(owner);
  if (askedFee(token.id) !== shownFee) throw new Error(t("account.withdrawal.newFee"));
  const terms = termsOf(token.id, units);
  const [usual, wait, claims, status, onChain] = await Promise.all([
    expectedOfWithdrawal(vault, token.id, terms),
    waitOf(account, token.id, units),
    claimsOf(account),
    api.get<Status>("/v1/status"),
    lastRollup(vault.chain, network).catch(() => 0), // a key signs without the chain
  ]);
  const expectedMs = delayed(usual, wait);
  const from = 1 + Math.max(onChain, status.rollup, ...claims.map((claim) => claim.rollup));
  const what = { owner: account, token: token.id, units: `${units}`, from, expectedMs };
  if (isRequested) return requestWithdrawal(what, terms.fee, vault, onBegun);
  const earlier = await unfinished(token.id, `${units}`);
  const lacking = drawnUnits(token.id, units);
  const drawn = lacking ? `${lacking}` : undefined;
  const draft = begin({ kind: "withdrawal", ...what, drawn });
  onBegun(draft.id);
  return sendSigned(draft, owner, terms.fee, earlier);
}

/** The same withdrawal, if it was refused or has expired, and its nonce may be unused. Throws if it
 * is still under way, or was executed after all: the owner has to know that before signing. */
async function unfinished(token: number, units: string): Promise<Transfer | undefined> {
  const isSame = (one: Transfer) => one.token === token && one.units === units;
  const isOpen = ({ signed, stage }: Transfer) =>
    signed && ["drawing", "executing"].includes(stage);
  const earlier = transfers.peek().find((one) => isOpen(one) && isSame(one));
  if (!earlier) return undefined;
  if (!earlier.failure && isValid(earlier)) throw new Error(t("account.withdrawal.isUnderWay"));
  const found = await envelopeOf(earlier);
  if (!found || !EXECUTED.includes(found.state)) return earlier;
  if (found.rejections.length > 0) return void forget(earlier.id);
  advance(earlier, { stage: "rolling", failure: "" });
  throw new Error(t("account.withdrawal.wasExecuted"));
}

/** It takes the nonce of an `earlier` one, so at most one of the two is executed. Nothing moves
 * until the signature is stored, and from then on any tab can finish it. */
async function sendSigned(draft: Transfer, owner: Owner, fee: bigint, earlier?: Transfer) {
  const { id, token, units } = draft;
  const { account, provider } = owner;
  const request = {
    owner: account,
    token,
    units: BigInt(units),
    fee,
    nonce: earlier?.signed?.nonce,
  };
  const sum = money(units, network.token(token) as Token);
  const sign = () => signWithdrawal(api, network, provider, request);
  const signed = await warnIfInterrupted(t("account.withdrawal.interrupted", { sum }), sign).catch(
    (error) => {
      forget(id);
      return failSigning(owner, error);
    },
  );
  if (earlier) forget(earlier.id);
  const stage = draft.drawn ? "drawing" : "executing";
  advance(draft, { stage, envelope: signed.envelope, signed });
  if (!draft.drawn) return send(id, signed);
  await drawAndSend({ ...draft, stage, signed }).catch(() => {}); // `resumeDrawing` tries again
}

/** It draws only what is still lacking, so it can be repeated. */
async function drawAndSend(transfer: Transfer): Promise<void> {
  const { id, owner, token, units, drawn = "0", signed } = transfer;
  if (!signed || !advance(transfer, { sinceMs: Date.now() })) return;
  drawingHere.add(id);
  try {
    await inTurn(async () => {
      await refreshFunds();
      if (address.peek() !== owner) throw new Error(t("account.connect.needed"));
      const lacking = smaller(BigInt(drawn), BigInt(units) - idleUnits(token));
      await carryOutAll(removing(owner, network.token(token) as Token, lacking));
    });
  } catch (error) {
    if (!(error instanceof Refused) || error.isInDoubt) throw error;
    if (freeUnits(token) < BigInt(units)) return fail(transfer, error, false);
  } finally {
    drawingHere.delete(id);
  }
  if (advance(transfer, { stage: "executing" })) await send(id, signed);
}

/** Go on with a withdrawal whose tab was closed before the money had left the cross margin. */
async function resumeDrawing(transfer: Transfer): Promise<void> {
  if (drawingHere.has(transfer.id) || Date.now() < transfer.sinceMs + DRAW_MS) return;
  if (isValid(transfer)) await drawAndSend(transfer);
  else advance(transfer, { failure: t("account.withdrawal.expired") });
}

async function send(id: string, signed: SignedWithdrawal): Promise<void> {
  await sendWithdrawal(api, network, signed).catch((error) => {
    if (!(error instanceof Refused)) throw error;
    if (!error.isInDoubt) fail({ id, stage: "executing" }, error, error.code === REPEATED);
  });
}

function isValid({ signed }: Transfer): boolean {
  return Date.now() < (signed?.expiresMs ?? 0);
}

/** Unless its nonce is used, the signature is kept: the node that refused it may have the bytes. */
function fail(transfer: Pick<Transfer, "id" | "stage">, why: Refused, isNonceUsed: boolean): void {
  const failure = why.code === REPEATED ? t("account.withdrawal.repeated") : explain(why);
  advance(transfer, { failure, ...(isNonceUsed ? { signed: null } : {}) });
}

/** Give several nodes a withdrawal that is late: the first may have lost it, or hold it back. */
async function spread(transfer: Transfer): Promise<void> {
  if (!isValid(transfer) || Date.now() < transfer.sinceMs + SPREAD_MS) return;
  const request = { path: "/v1/envelopes", body: { envelope: transfer.signed?.wire } };
  await Promise.allSettled(
    api.nodes.slice(0, SPREAD_NODES_MAX).map((node) => api.ask(node, request)),
  );
}

/** Look once how far a withdrawal has come. */
export async function followWithdrawal(transfer: Transfer, vault: Vault): Promise<void> {
  if (transfer.stage === "requesting") return followRequest(transfer, vault);
  if (transfer.stage === "drawing") return resumeDrawing(transfer);
  if (transfer.stage === "executing" && (await followEnvelope(transfer))) return;
  const claim = (await claimsOf(transfer.owner)).find((one) => isOf(one, transfer));
  const place = claim ? [claim.rollup, claim.index] : transfer.place;
  const [rollup, index] = place;
  if (rollup === undefined || index === undefined) return;
  if (claim?.state === "signed" || claim?.state === "committed") {
    const finalMs = Number.isSafeInteger(claim.final_ms) ? Number(claim.final_ms) : 0;
    if (transfer.stage !== "committing" || finalMs !== transfer.finalMs)
      advance(transfer, { stage: "committing", place, finalMs });
    return;
  }
  if (transfer.stage === "paying" || advance(transfer, { stage: "paying", place })) {
    await followPayout({ ...transfer, stage: "paying", place }, [rollup, index], vault);
  }
}

/** Only the chain can say that it is paid. Its place is a node's word, and could be another's. */
async function followPayout(transfer: Transfer, [rollup, index]: [number, number], vault: Vault) {
  if (await vault.isClaimed(rollup, index)) {
    const { owner: account, token, units, place } = transfer;
    const payout = { account, rollup, token, units: BigInt(units) };
    await checkPayout(api, vault.chain, network, payout).catch((error) => {
      if (error instanceof Refused) advance(transfer, { place: [] });
      throw error;
    });
    advance(transfer, { stage: "done", place });
  } else if (transfer.transaction) {
    const receipt = await vault.chain.receipt(transfer.transaction);
    // A contract's transaction can succeed though the claim in it has failed.
    if (receipt && !(await vault.isClaimed(rollup, index))) advance(transfer, { transaction: "" });
  }
}

/** Have the wallet fetch a withdrawal that validators do not send. */
export async function claim(transfer: Transfer): Promise<void> {
  const owner = presentOwner();
  await enterChain(owner);
  const found = (await allClaims(api, owner.account)).withdrawals.find((one) =>
    isOf(one, transfer),
  );
  if (!found) throw new Error(t("account.withdrawal.noProof"));
  if (await owner.vault.isClaimed(found.rollup, found.index)) return;
  if (found.state === "committed") return followWithdrawal(transfer, owner.vault); // the allowance has shrunk
  advance(transfer, { transaction: await owner.vault.claim(found) });
}

/** Follow those too that were made elsewhere and are not paid yet. */
export async function adoptUnpaid(owner: string, vault: Vault): Promise<void> {
  const unpaid = (await claimsOf(owner)).filter(({ state }) => state !== "paid");
  unpaid.sort((a, b) => Number(b.units) - Number(a.units));
  for (const claim of unpaid.slice(0, ADOPTED_MAX)) {
    const [fee, payoutFee] = [BigInt(claim.fee), askedFee(claim.token)];
    const terms = { fee, isSent: payoutFee !== null && fee >= payoutFee && canBeSent(claim.token) };
    const expectedMs = await expectedOfWithdrawal(vault, claim.token, terms);
    if (address.peek() !== owner || transfers.peek().some((one) => isOf(claim, one))) continue;
    const what = { owner, token: claim.token, units: `${claim.units}`, expectedMs };
    begin({ kind: "withdrawal", ...what, stage: "committing", place: [claim.rollup, claim.index] });
  }
}

/** Whether the envelope's state is all that there is to know for now. */
async function followEnvelope(transfer: Transfer): Promise<boolean> {
  const found = await envelopeOf(transfer);
  if (!found || found.state === "accepted") await spread(transfer);
  if (!found) return false; // a node that has forgotten it still knows its claim
  const code = found.code || found.rejections[0]?.[1];
  if (code) {
    const why = new Refused(code, found.message || t("account.withdrawal.refused"), found.next);
    fail(transfer, why, !found.code || code === REPEATED);
  } else if (EXECUTED.includes(found.state)) advance(transfer, { stage: "rolling" });
  return true;
}

/** Null if the node does not know it. */
function envelopeOf({ envelope }: Transfer): Promise<EnvelopeView | null> {
  return api.get<EnvelopeView>(`/v1/envelopes/${envelope}`).catch((error) => {
    if (!isRefused(error, UNKNOWN)) throw error;
    return null;
  });
}

/** Claims do not name their envelope: it is the first free one with these figures. */
function isOf(claim: ClaimView, transfer: Transfer): boolean {
  const isAt = (one: Transfer) => `${one.place}` === `${[claim.rollup, claim.index]}`;
  if (transfer.place.length > 0) return isAt(transfer);
  return (
    transfer.kind === "withdrawal" &&
    !transfer.failure &&
    claim.rollup >= transfer.from &&
    claim.token === transfer.token &&
    `${claim.units}` === transfer.units &&
    !transfers.peek().some(isAt)
  );
}

/** The overview, without dust: it has the newest own withdrawals, and unpaid ones before others. */
async function claimsOf(account: string): Promise<ClaimView[]> {
  const { withdrawals } = await api.get<Claims>(`/v1/accounts/${account}/withdrawals`);
  return withdrawals.filter(
    (one) => !one.is_dust && network.tokens.some(({ id }) => id === one.token),
  );
}

/** Validators send the chain's own coin to no contract. */
function canBeSent(token: number): boolean {
  return !(isContract.value && isCoin(network.token(token) as Token));
}

function askedFee(token: number): bigint | null {
  const fee = governedNetwork().token(token)?.payoutFee ?? null;
  return fee === null ? null : BigInt(fee);
}
