# shellcheck shell=bash
# To be sourced: a key of GnuPG for one test run.

signing_key=packages@example.com

# Creates the key in a new folder, which GnuPG uses from then on.
make_key() {
    GNUPGHOME="$(mktemp -d)"
    export GNUPGHOME
    gpg --quiet --batch --passphrase '' --quick-generate-key "$signing_key" ed25519 sign never 2>/dev/null
}

discard_key() {
    gpgconf --kill all
    rm -rf "$GNUPGHOME"
}
