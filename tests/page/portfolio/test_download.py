"""The Portfolio page has the SDK's total, and its download has the SDK's rows in each format."""

import csv
from datetime import UTC

from eth_account import Account

from outcry.client.ledger.formats import FORMATS
from tests.client.ledger.test_owner_ledger import payments
from tests.page.notes.test_private_money import PATH, import_key
from tests.page.trading import fact, press
from tests.page.wallet import BrowserWallet
from tests.people import person
from tests.waiting import wait_until

CENT = 10**4


def total_cents(page):
    return int("".join(filter(str.isdigit, fact(page, "Total value").inner_text())))


def booked(rows):
    """Unrealised amounts grow with interest, so only their places and items are compared."""
    rows = list(rows)
    items = {(row[3], row[-2]) for row in rows if row[-1] == "unrealised"}
    return items, [row for row in rows if row[-1] != "unrealised"]


def test_the_total_and_each_format_are_the_sdks_with_the_private_wallet(node, cluster, sign_in):
    parts = person.orders, person.pools, person.notes, person.funds, person.loans, payments
    with person.invested(node, *parts) as ann:
        private = ann.notes.wallet(ann.wallet)
        private.redeem(100)
        private.repay(100)
        private.pay("USD", 1, private.address)
        wallet = BrowserWallet(cluster.layout)
        wallet.key = Account.from_key(ann.wallet.evm.secret)
        page = import_key(sign_in(wallet=wallet, path=PATH), ann)
        with ann.ledger(evm=node.evm) as ledger:
            entries = list(ledger)
        page.evaluate("location.hash = '#/portfolio'")
        wait_until(lambda: total_cents(page) == ann.holdings().total // CENT)
    press(page, "Download CSV")
    for name, (columns, rows) in FORMATS.items():
        page.get_by_role("radio", name=name).check()
        with page.expect_download() as download:
            press(page, "Download")
        shown = [one for one in entries if name == "outcry" or one.category != "unrealised"]
        expected = [columns, *(row for entry in shown for row in rows(entry, UTC))]
        assert booked(csv.reader(download.value.path().read_text().splitlines())) == booked(
            expected
        )
