"""The holdings that only an owner's device can know: private ones, and money in transit."""
