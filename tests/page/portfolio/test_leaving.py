"""The Portfolio page withdraws everything, and names what has to wait."""

from playwright.sync_api import expect

from outcry.client import Wallet
from tests.page.browser import PHONE, WAIT_MS, serious_faults
from tests.page.notes.test_private_money import import_key
from tests.page.trading import press
from tests.page.wallet import BrowserWallet
from tests.people import person

PROOFS_MS = 20 * WAIT_MS  # the browser makes about ten
HAS_PROVEN_LEDGER = True


def test_one_button_frees_all_that_the_command_would(node, cluster, sign_in):
    wallet = BrowserWallet(cluster.layout)
    with person.invested(node, wallet=Wallet.from_hex(wallet.secret)) as ann:
        node.advance(60, step=5)  # a redemption of shares waits for that
        ann.confirm(ann.perpetuals.protect("BTC-PERP", stop_loss=50_000))
        ann.confirm(ann.buy("BTC-PERP", "0.01", 60_000))  # her own bid closes nothing
        page = sign_in(wallet=wallet, path="#/portfolio")
        press(page, "Withdraw everything")
        dialog = page.get_by_role("dialog")
        expect(dialog).to_contain_text("Close the long of 0.010 BTC-PERP at about 59")
        press(dialog, "Include them")
        import_key(dialog, ann)
        expect(dialog).to_contain_text("Loss of privacy")
        page.set_viewport_size(PHONE["viewport"])
        assert serious_faults(page) == []
        press(dialog, "Confirm and withdraw")

        expect(dialog.get_by_role("status")).to_be_visible(timeout=PROOFS_MS)
        assert dialog.get_by_role("alert").all_inner_texts() == []
        expect(dialog.get_by_role("region", name="Has to wait")).to_contain_text("Escrow")
        assert [one.what for one in ann.plan_withdraw_all().steps if one.place != "transit"] == []
