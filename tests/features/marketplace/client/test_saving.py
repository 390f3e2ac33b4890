"""A stranger's files stay in their folder, and replace nothing."""

import pytest

from outcry.features.marketplace.client.saving import safe_name, save_bundle
from outcry.features.marketplace.lib.bundles import describe, document_line
from outcry.features.marketplace.lib.faults import BundleUnreadable
from outcry.features.marketplace.types.documents import DeliveryNote

LINE = document_line(DeliveryNote("", [describe("a.txt", [b"one"]), describe("a.txt", [b"two"])]))


@pytest.mark.parametrize(
    ("name", "safe"),
    [
        ("../../.profile", "profile"),
        ("C:\\x\\y.txt:z", "C_x_y.txt_z"),
        ("..", "file"),
        ("--force", "force"),
        ("nul.txt", "_nul.txt"),
        ("a\u202efdp.exe", "afdp.exe"),
        ("\x1b[2J\x00\n$(x)", "[2J_(x)"),
        pytest.param("é" * 250 + ".pdf", "é" * 98 + ".pdf", id="long"),
    ],
)
def test_a_name_is_made_safe(name, safe):
    assert safe_name(name) == safe


def test_no_file_is_replaced_and_no_link_followed(tmp_path):
    (tmp_path / "a.txt").write_text("mine")
    (tmp_path / "a-2.txt").symlink_to(tmp_path / "elsewhere")
    save_bundle(iter([LINE + b"o", b"netw", b"o"]), DeliveryNote, tmp_path)
    found = {path.name: path.read_text() for path in tmp_path.iterdir() if path.exists()}
    assert found == {"a.txt": "mine", "a-3.txt": "one", "a-4.txt": "two"}


def test_a_bundle_that_is_cut_short_leaves_nothing(tmp_path):
    with pytest.raises(BundleUnreadable):
        save_bundle(iter([LINE + b"onet"]), DeliveryNote, tmp_path)
    assert list(tmp_path.iterdir()) == []
