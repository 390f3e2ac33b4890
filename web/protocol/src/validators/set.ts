// Who the validators of an epoch are, proven from a set that is known: `primitives.skipping`.

import { ed25519 } from "@noble/curves/ed25519.js";
import { decode, encode, unhex, type Value } from "../codec.ts";
import type { Genesis } from "../genesis.ts";
import { digest } from "../hashing.ts";
import { allocate } from "./allocation.ts";
import type { Group } from "./sealing.ts";

export interface Member {
  place: number;
  name: string;
  consensus: Uint8Array;
  sealing: Uint8Array;
  power: number;
}

export interface ValidatorSet {
  epoch: number;
  members: Member[];
}

interface Certificate {
  following: ValidatorSet;
  /** What its signers signed. */
  message: Uint8Array;
  signatures: Map<number, Uint8Array>;
}

/** The wire bytes of the certificate of the set that decides in an epoch; empty for the first. */
export type Ask = (epoch: number) => Promise<Uint8Array>;

const SKIPS_MAX = 1_024; // certificates that are looked at on the way to one set

/** The validators of the first epoch. */
export function firstSet(genesis: Genesis): ValidatorSet {
  const members = genesis.validators.map(({ name, consensus, sealing, power }, place) => ({
    place,
    name,
    consensus: unhex(consensus),
    sealing: unhex(sealing),
    power,
  }));
  return { epoch: 1, members };
}

/** The set that `certificate` names. Throws where there is no way to it from `known`. */
export async function skipTo(
  certificate: Uint8Array,
  known: ValidatorSet,
  network: Uint8Array,
  ask: Ask,
): Promise<ValidatorSet> {
  const ahead: Certificate[] = [];
  let next = readCertificate(certificate, network);
  let reached = known;
  for (let skip = 0; skip < SKIPS_MAX; skip++) {
    if (next.following.epoch <= reached.epoch) throw new Error("the certificate is of the past");
    if (haveSigned(reached, next.message, next.signatures)) {
      reached = next.following;
      const later = ahead.pop();
      if (!later) return reached;
      next = later;
    } else {
      ahead.push(next);
      next = await halfway(reached.epoch, next.following.epoch, network, ask);
    }
  }
  throw new Error("the validators are too many certificates away");
}

export function groupOf(found: ValidatorSet): Group {
  const length = Math.max(...found.members.map(({ place }) => place)) + 1;
  const keys = Array<Uint8Array | null>(length).fill(null);
  const powers = Array<number>(length).fill(0);
  for (const member of found.members) {
    keys[member.place] = member.sealing;
    powers[member.place] = member.power;
  }
  return { epoch: found.epoch, keys, allocation: allocate(powers) };
}

/** Whether members with more than a third of the power of a set signed; `signatures` by place. */
export function haveSigned(
  known: ValidatorSet,
  message: Uint8Array,
  signatures: Map<number, Uint8Array>,
): boolean {
  let signed = 0;
  let total = 0;
  for (const { place, consensus, power } of known.members) {
    total += power;
    const signature = signatures.get(place);
    if (signature && isSigned(signature, message, consensus)) signed += power;
  }
  return 3 * signed > total;
}

export function isSigned(signature: Uint8Array, message: Uint8Array, key: Uint8Array): boolean {
  try {
    return ed25519.verify(signature, message, key);
  } catch {
    return false;
  }
}

async function halfway(
  known: number,
  wanted: number,
  network: Uint8Array,
  ask: Ask,
): Promise<Certificate> {
  let low = known;
  while (low + 1 < wanted) {
    const middle = Math.floor((low + wanted) / 2);
    const wire = await ask(middle);
    const certificate = wire.length ? readCertificate(wire, network) : null;
    if (certificate && low < certificate.following.epoch && certificate.following.epoch <= middle)
      return certificate;
    low = middle; // nothing was agreed on in between
  }
  throw new Error(`a third of the validators of epoch ${known} did not sign`);
}

function readCertificate(wire: Uint8Array, network: Uint8Array): Certificate {
  const [epoch, members, signatures] = decode(wire) as [number, Uint8Array, [number, Uint8Array][]];
  const [next, listed] = decode(members) as [number, Value[][]];
  if (next !== epoch + 1) throw new Error(`a set for epoch ${next} agreed on in ${epoch}`);
  const content = digest("outcry/validator-set/1", network, members);
  return {
    following: { epoch: next, members: listed.map(readMember) },
    message: digest("outcry/set/1", network, encode([epoch, next, content])),
    signatures: new Map(signatures),
  };
}

function readMember([, place, consensus, power, , node]: Value[]): Member {
  const [name, , , sealing] = decode(node as Uint8Array) as Value[];
  return { place, name, consensus, power, sealing } as Member;
}
