"""The listings of the sample shop. Each says that it is a sample."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from outcry.devnet.live.shop.pictures import draw
from outcry.features.marketplace.client.drafts import DraftShipping, DraftVariant, ListingDraft
from outcry.features.marketplace.types.terms import Category, ListingKind

STOCK: Final = 100  # of each variant
HUES: Final = {"Red": 8, "Amber": 36, "Green": 150, "Teal": 182, "Blue": 214, "Violet": 268}
SHIPPING: Final = (DraftShipping("Standard", "4"), DraftShipping("Express", "9", ("DE", "US")))
OUTCOMES: Final = {
    "goods": "A bot marks your order as shipped, but no parcel comes. Give a made-up address.",
    "digital": "A bot delivers the picture as an encrypted file.",
    "service": "A bot marks your order as done, but nobody does the work.",
}


class Sample(NamedTuple):
    """An item with a price in dollars. It has a picture and a variant for each of its `colours`."""

    name: str
    motif: str
    category: Category
    price: str
    colours: str
    about: str
    kind: ListingKind = "goods"

    @property
    def title(self) -> str:
        return f"{self.name} (sample)"

    def pictures(self) -> list[bytes]:
        """Draw the item in each colour. Blocks."""
        return [draw(self.motif, HUES[colour]) for colour in self.colours.split()]

    def draft(self, arbiters: Sequence[bytes]) -> ListingDraft:
        """The listing of the item. Blocks."""
        names = self.colours.split() if " " in self.colours else [""]
        notice = f"This is a sample on a development network. {OUTCOMES[self.kind]}"
        return ListingDraft(
            self.title,
            "USD",
            [DraftVariant(name, self.price, STOCK) for name in names],
            kind=self.kind,
            category=self.category,
            description=f"{self.about}\n\n{notice}",
            tags=["sample", self.motif],
            language="en",
            shipping=SHIPPING if self.kind == "goods" else (),
            pictures=self.pictures(),
            arbiters=arbiters,
        )


WALLPAPER: Final = Sample(
    "Hills wallpaper",
    "hills",
    "media",
    "3",
    "Violet",
    "A square picture of hills at dusk.",
    "digital",
)
SAMPLES: Final = (
    Sample("Bicycle tune-up", "bicycle", "services", "45", "Green", "Brakes and gears.", "service"),
    Sample("Dotted notebook", "notebook", "books", "12", "Teal Red", "A5, with 160 pages."),
    Sample("Wildflower honey", "honey", "food", "9.5", "Amber", "A jar of 500 g."),
    Sample("Wooden sailing boat", "boat", "toys", "27", "Blue", "Beech, with cotton sails."),
    Sample("Film camera", "camera", "collectibles", "140", "Red", "With a 40 mm lens."),
    WALLPAPER,
    Sample("Cotton T-shirt", "shirt", "clothing", "22", "Green Blue", "A loose fit, in one size."),
    Sample("Mountain print", "print", "art", "38", "Blue", "30 by 40 cm, in an oak frame."),
    Sample("Headphones", "headphones", "electronics", "89", "Violet", "Closed, with a cable."),
    Sample("Cactus in a clay pot", "cactus", "home", "14", "Red", "Water it once a month."),
    Sample("Table lamp", "lamp", "home", "54", "Amber Green", "Warm light under a linen shade."),
    Sample("Stoneware mug", "mug", "home", "18", "Teal Red Blue", "Glazed; it holds 350 ml."),
)
