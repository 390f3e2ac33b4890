"""The four things that can be proved about notes and positions.

    secrets = TransactionSecrets(spending, reading, spent, made, blank, NoPosition(randomness))
    claim = transaction_claim(secrets, root=tree.root, token=token, out=fee, context=context)
    proof = keys.prove(TRANSACTION, claim, secrets)

Each module has a statement twice: in numbers, which gives its claim, and in rows. Keys and vaults
are made for these very rows, so a change of one needs a new ceremony and a new network.
"""

from typing import Any, Final

from outcry.privacy.circuit import Statement
from outcry.privacy.statements.association import ASSOCIATION as ASSOCIATION
from outcry.privacy.statements.association import ASSOCIATION_DEPTH as ASSOCIATION_DEPTH
from outcry.privacy.statements.association import AssociationSecrets as AssociationSecrets
from outcry.privacy.statements.association import association_claim as association_claim
from outcry.privacy.statements.liquidation import LIQUIDATION as LIQUIDATION
from outcry.privacy.statements.liquidation import LiquidationSecrets as LiquidationSecrets
from outcry.privacy.statements.liquidation import Seizure as Seizure
from outcry.privacy.statements.liquidation import liquidation_claim as liquidation_claim
from outcry.privacy.statements.liquidation import seizure as seizure
from outcry.privacy.statements.opening import OPENING as OPENING
from outcry.privacy.statements.opening import OpeningSecrets as OpeningSecrets
from outcry.privacy.statements.opening import Ownership as Ownership
from outcry.privacy.statements.opening import opening_claim as opening_claim
from outcry.privacy.statements.positions import Position as Position
from outcry.privacy.statements.transaction import TRANSACTION as TRANSACTION
from outcry.privacy.statements.transaction import Blank as Blank
from outcry.privacy.statements.transaction import Loan as Loan
from outcry.privacy.statements.transaction import MadeNote as MadeNote
from outcry.privacy.statements.transaction import NoPosition as NoPosition
from outcry.privacy.statements.transaction import PositionChange as PositionChange
from outcry.privacy.statements.transaction import SpentNote as SpentNote
from outcry.privacy.statements.transaction import TransactionSecrets as TransactionSecrets
from outcry.privacy.statements.transaction import transaction_claim as transaction_claim

STATEMENTS: Final[tuple[Statement[Any, Any], ...]] = TRANSACTION, LIQUIDATION, OPENING, ASSOCIATION
"""In the order of `VerifyingKeys`."""
