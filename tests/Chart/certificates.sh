# shellcheck shell=bash
# Writes secrets as cert-manager's CA issuer does: an empty subject, an RSA key in PKCS #1, and the authority in ca.crt. Needs release.sh.

# Creates or replaces the secret $1, for the usages $2. Each call renews the authority's certificate with the key that it had before.
issue() (
    local domain="${namespace:?}.svc.cluster.local" folder
    folder="$(mktemp --directory)" && trap 'rm -r "$folder"' EXIT && cd "$folder" || return
    if ! kube get secret/issuer >/dev/null 2>&1; then
        openssl genrsa 2048 | kube create secret generic issuer --from-file key=/dev/stdin || return
    fi

    field '{.data.key}' secret/issuer | base64 --decode >ca.key &&
        openssl req -x509 -key ca.key -subj /CN=issuer -days 3650 -out ca.crt &&
        openssl genrsa -traditional -out tls.key 2048 &&
        openssl req -new -key tls.key -subj / |
        openssl x509 -req -CA ca.crt -CAkey ca.key -days 90 -out tls.crt -extfile <(
            say "subjectAltName = critical, DNS:*.coterie-nodes.$domain, DNS:coterie.$domain, DNS:coterie, DNS:localhost, IP:127.0.0.1"
            say "basicConstraints = critical, CA:FALSE"
            say "keyUsage = critical, digitalSignature, keyEncipherment"
            say "extendedKeyUsage = $2"
        ) &&
        kube create secret generic "$1" --type kubernetes.io/tls --from-file tls.crt,tls.key,ca.crt --dry-run=client --output yaml |
        kube apply --server-side --filename -
)
