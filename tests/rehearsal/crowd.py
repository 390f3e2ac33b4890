"""A program for the installed SDK that withdraws until the vault has two light rollup blocks.

    python crowd.py WALLET ACCOUNTS

Before each withdrawal it pays a unit to so many accounts. If the withdrawal reaches the chain and
those payments are not committed, its rollup block was a light one.
"""

import os
import sys
import time

import httpx

from outcry import Wallet
from outcry.client import Pay
from outcry.client.synchronous import Trader

XOM, ENVELOPE_ACTIONS, LIGHT_BLOCKS = 0, 64, 2
POLL_S = 0.5


def addresses(count: int) -> list[bytes]:
    return [b"crowd" + number.to_bytes(15) for number in range(count)]


def is_paid_by_a_light_block(trader: Trader, node: str, crowd: list[bytes]) -> bool:
    payments = [Pay(XOM, 1, address) for address in crowd]
    starts = range(0, len(payments), ENVELOPE_ACTIONS)
    sent = [trader.batch(payments[start : start + ENVELOPE_ACTIONS]) for start in starts]
    for one in sent:
        trader.confirm(one)
    before = max((one.rollup for one in trader.withdrawals()), default=0)
    trader.confirm(trader.withdraw("XOM", 2))
    while not any(one.rollup > before and one.state != "signed" for one in trader.withdrawals()):
        time.sleep(POLL_S)
    return httpx.get(f"{node}/v1/envelopes/0x{sent[-1].id.hex()}").json()["state"] == "executed"


def main(wallet_file: str, accounts: str) -> None:
    node, light = os.environ["OUTCRY_NODE"], 0
    with Trader.connect(node, Wallet.load(wallet_file, os.environ["OUTCRY_PASSPHRASE"])) as trader:
        while light < LIGHT_BLOCKS:
            light += is_paid_by_a_light_block(trader, node, addresses(int(accounts)))


if __name__ == "__main__":
    main(*sys.argv[1:])
