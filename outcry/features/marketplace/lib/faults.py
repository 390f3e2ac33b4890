"""The errors of the marketplace's documents and pictures."""

from outcry.primitives.faults import RemoteFault


class BundleUnreadable(RemoteFault, code="E373"):
    """A listing, note or delivery is missing, damaged, or sealed to another key."""

    advice = "try another node, or ask its author"


class DraftInvalid(RemoteFault, code="E374"):
    """A text, number or list exceeds the marketplace's limits."""

    advice = "change what the message names"


class PictureInvalid(RemoteFault, code="E375"):
    """A picture is damaged, too large, or in an unsupported format."""

    advice = "save it as a smaller JPEG or PNG file"
