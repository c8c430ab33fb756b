// This keeps the recorded runs out of the source that simrun carries and copies.
module recorded
