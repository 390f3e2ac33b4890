"""The rules of issuers, showings and claims."""

from outcry.features.credentials.rules.feature import Credentials as Credentials
from outcry.features.credentials.rules.restrictions import Restrictions as Restrictions
