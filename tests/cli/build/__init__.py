"""Without this file, an installed package `build`, such as PyPA's, would hide this folder from the other tests."""
