"""Turns the marketplace's state and its documents into responses."""

from collections import defaultdict
from typing import Final, Self

from outcry.features.credentials.types.requirements import ClaimRequirementView
from outcry.features.marketplace.rules.featured import Placements
from outcry.features.marketplace.rules.state import (
    Arbiter,
    Review,
    ShopListing,
    ShopMember,
    ShopPurchase,
)
from outcry.features.marketplace.service import references
from outcry.features.marketplace.service.documents import Resolved
from outcry.features.marketplace.service.references import Reference
from outcry.features.marketplace.service.service import CatalogService, marketplace_of
from outcry.features.marketplace.service.table import lowest_price
from outcry.features.marketplace.types import responses
from outcry.features.marketplace.types.documents import ReviewDocument
from outcry.features.marketplace.types.terms import OPEN, Category, Role
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.texts import hexed
from outcry.primitives.ipfs.cid import to_text

_MILLIONTHS_PER_CENT: Final = 10_000


def featured(node: NodeInterface, category: Category | None) -> list[int]:
    """The listings with a paid place in a category, or in any."""
    return node.exchange.context.the(Placements).featured(category)


class ShopViews:
    """The views for one request, with the `documents` that they need."""

    def __init__(self, node: NodeInterface, documents: defaultdict[Reference, Resolved]) -> None:
        self._node, self._market, self.documents = node, marketplace_of(node), documents
        self._name_of, self._tokens = node.exchange.name_of, node.exchange.context.tokens

    @classmethod
    async def load(cls, node: NodeInterface, wanted: list[Reference]) -> Self:
        """Read the documents behind some references."""
        return cls(node, await node.service(CatalogService).documents(wanted))

    def reputation(self, address: bytes, role: Role) -> responses.ReputationView:
        member = self._market.members.by_address.get(address) or ShopMember(address, 0)
        record = member.reputation(role)
        return responses.ReputationView(
            score=self._market.members.score(member, role),
            reviews=record.reviews,
            partners=len(record.partners),
            commission_cents=record.commission // _MILLIONTHS_PER_CENT,
            disputes_lost=record.disputes_lost,
        )

    def member(self, address: bytes) -> responses.ShopMemberView:
        member = self._market.members.by_address.get(address)
        profiles = references.of_profile(self._market, address)
        shown = (to_text(one.file.cid) for one in profiles if not self.documents[one].is_denied)
        return responses.ShopMemberView(
            address=hexed(address),
            name=self._name_of(address),
            since_ms=member.since_ms if member else None,
            profile=next(shown, None),
            as_seller=self.reputation(address, "seller"),
            as_buyer=self.reputation(address, "buyer"),
        )

    def arbiter(self, arbiter: Arbiter) -> responses.ArbiterView:
        member = self._market.members.by_address[arbiter.address]
        return responses.ArbiterView(
            address=hexed(arbiter.address),
            name=self._name_of(arbiter.address),
            bond=arbiter.bond,
            fee_ppm=arbiter.fee_ppm,
            languages=arbiter.languages,
            is_active=arbiter.is_active,
            cases=self._market.arbiters.cases[arbiter.address],
            rulings=member.rulings,
            missed=member.missed,
            free_ms=self._market.arbiters.free_ms.get(arbiter.address),
        )

    def card(self, listing: ShopListing) -> responses.ListingCard:
        terms, document = listing.terms, self.documents[references.of_listing(listing)].listing
        return responses.ListingCard(
            number=listing.number,
            title=document.title,
            handle=document.handle,
            kind=terms.kind,
            category=terms.category,
            token=self._tokens[terms.token].symbol,
            price=lowest_price(listing),
            stock=sum(listing.stock),
            bundle=to_text(terms.bundle.cid),
            has_thumbnail=document.thumbnail is not None,
            is_featured=listing.number in featured(self._node, terms.category),
            expires_ms=listing.expires_ms,
            seller=hexed(listing.seller),
            seller_name=self._name_of(listing.seller),
            reputation=self.reputation(listing.seller, "seller"),
        )

    def listing(self, listing: ShopListing) -> responses.ShopListingView:
        terms, active = listing.terms, self._market.arbiters.active
        variants = zip(terms.variants, listing.stock, strict=True)
        line = self.documents[references.of_listing(listing)].line
        return responses.ShopListingView(
            number=listing.number,
            revision=listing.revision,
            changes=listing.changes,
            state=listing.state,
            seller=self.member(listing.seller),
            document=to_text(terms.document),
            text=line.decode() or None,
            bundle=to_text(terms.bundle.cid),
            bundle_size=terms.bundle.size,
            bundle_pieces=hexed(terms.bundle.pieces),
            kind=terms.kind,
            category=terms.category,
            token=self._tokens[terms.token].symbol,
            variants=[responses.VariantView(one.id, one.price, stock) for one, stock in variants],
            shipping=terms.shipping,
            handling_days=terms.handling_days,
            arbiters=[self.arbiter(active[one]) for one in terms.arbiters if one in active],
            requirement=ClaimRequirementView.of(terms.requirement),
            expires_ms=listing.expires_ms,
            premium_until_ms=listing.premium_until_ms,
            is_featured=listing.number in featured(self._node, terms.category),
            delisting_ppm=self._market.listings.delisting_ppm(listing),
        )

    def review(self, purchase: ShopPurchase, review: Review) -> responses.ReviewView:
        author = purchase.author_of(review)
        text, answer = map(self._remark, references.of_review(purchase, review))
        return responses.ReviewView(
            purchase=purchase.number,
            listing=purchase.item.listing,
            title=self.documents[references.of_item(purchase)].listing.title,
            outcome=purchase.state,
            role=review.role,
            author=hexed(author),
            author_name=self._name_of(author),
            time_ms=review.time_ms,
            stars=review.stars or None,
            text=text,
            answer=answer,
        )

    def _remark(self, reference: Reference | None) -> str:
        document = reference and self.documents[reference].document
        return document.text if isinstance(document, ReviewDocument) else ""

    def purchase(self, purchase: ShopPurchase) -> responses.PurchaseView:
        item, dispute, delivery = purchase.item, purchase.dispute, purchase.delivery
        document = self.documents[references.of_item(purchase)].listing
        return responses.PurchaseView(
            number=purchase.number,
            state=purchase.state,
            listing=item.listing,
            revision=item.revision,
            bundle=to_text(item.bundle.cid),
            has_thumbnail=document.thumbnail is not None and not purchase.is_archived,
            title=document.title,
            kind=item.kind,
            variant=next(iter(document.variants[item.variant :]), ""),
            shipping=next((option.name for option in document.shipping[item.shipping :]), ""),
            quantity=item.quantity,
            buyer=self._party(purchase, purchase.buyer, "buyer"),
            seller=self._party(purchase, purchase.seller, "seller"),
            arbiter=self._party(purchase, dispute.arbiter, "arbiter") if dispute.arbiter else None,
            arbiter_fee_ppm=dispute.fee_ppm,
            is_last_hearing=bool(dispute.first),
            token=self._tokens[purchase.token].symbol,
            total=purchase.total,
            refunded=purchase.refunded,
            proceeds=purchase.proceeds,
            commission=purchase.commission,
            arbiter_fee=0 if purchase.state in OPEN else dispute.fee,
            ruling=dispute.ruling,
            appeal_deposit=purchase.appeal_deposit,
            note=to_text(purchase.note.cid) if purchase.is_open else None,
            delivery=to_text(delivery.cid) if delivery and not purchase.is_archived else None,
            paid_ms=purchase.paid_ms,
            changed_ms=purchase.changed_ms,
            deadline_ms=self._market.purchases.deadline_ms(purchase),
            reviews=[self.review(purchase, review) for review in purchase.reviews],
        )

    def _party(
        self, purchase: ShopPurchase, address: bytes, role: Role
    ) -> responses.PurchasePartyView:
        steps = [step.verb for step in self._market.escrows.steps(purchase, role)]
        return responses.PurchasePartyView(
            address=hexed(address),
            name=self._name_of(address),
            steps=steps + self._market.reviews.steps(purchase, role),
            has_turn=purchase.has_turn(role),
            offer=purchase.offers.get(role),
        )
