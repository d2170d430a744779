{{- if not .Values.tls.existingSecret }}
{{- $name := include "coterie.name" . }}
{{- $namespace := .Release.Namespace }}

{{- /* The authority has a secret of its own, which no pod mounts. */}}
{{- $authorityName := .Values.tls.authoritySecret | default (printf "%s-authority" $name) }}
{{- $authority := (lookup "v1" "Secret" $namespace $authorityName).data }}
{{- if .Values.tls.authoritySecret }}
  {{- if not (and (get ($authority | default dict) "tls.crt") (get $authority "tls.key")) }}
    {{- fail (printf "tls.authoritySecret: no secret %s with tls.crt and tls.key was found. Under helm template, use tls.existingSecret"
      $authorityName) }}
  {{- end }}
{{- else if not $authority }}
  {{- if lookup "v1" "Secret" $namespace (include "coterie.tlsSecret" .) }}
    {{- fail (printf "The secret %s is missing. Restore it, or set tls.existingSecret=%s-tls" $authorityName $name) }}
  {{- end }}
  {{- $made := genCA $authorityName 7300 }}
  {{- $authority = dict "tls.crt" (b64enc $made.Cert) "tls.key" (b64enc $made.Key) }}
{{- end }}
{{- if not .Values.tls.authoritySecret }}
{{- include "coterie.secret" (dict "root" . "name" $authorityName "data" $authority) }}
{{- end }}

{{- $hosts := list (printf "*.%s" (include "coterie.nodeDomain" .)) (include "coterie.serviceHost" .) }}
{{- $hosts = concat $hosts (list (printf "%s.%s.svc" $name $namespace) (printf "%s.%s" $name $namespace) $name "localhost") }}
{{- $hosts = concat $hosts .Values.tls.extraNames }}
{{- $days := int .Values.tls.days }}
{{- /* Nodes trust a chain only up to a root. cert-manager keeps the root of an intermediate authority in ca.crt. */}}
{{- $own := get $authority "tls.crt" }}
{{- $root := get $authority "ca.crt" | default $own }}
{{- if not (include "coterie.hasRoot" (b64dec $root)) }}
  {{- fail (printf "tls.authoritySecret: %s is an intermediate authority. Add its root to that secret as ca.crt" $authorityName) }}
{{- end }}
{{- $request := concat (list $hosts $days .Values.tls.generation) (list $own $root | uniq) | toJson | sha256sum }}

{{- $old := lookup "v1" "Secret" $namespace (include "coterie.tlsSecret" .) }}
{{- $data := $old.data }}
{{- $renewAfter := dig "metadata" "annotations" "coterie/renew-after" "0" $old }}
{{- $now := now | unixEpoch | int64 }}
{{- if or (ne $request (dig "metadata" "annotations" "coterie/request" "" $old)) (gt $now (int64 $renewAfter)) }}
  {{- $issuer := buildCustomCert $own (get $authority "tls.key") }}
  {{- $made := genSignedCert $name (list "127.0.0.1") $hosts $days $issuer }}
  {{- $chain := ternary $made.Cert (print $made.Cert (b64dec $own)) (eq $own $root) }}
  {{- $data = dict "tls.crt" (b64enc $chain) "tls.key" (b64enc $made.Key) "ca.crt" $root }}
  {{- $renewAfter = add $now (div (mul $days 86400) 2) | toString }}
{{- end }}
{{- $annotations := dict "coterie/request" $request "coterie/renew-after" $renewAfter }}
{{- include "coterie.secret" (dict "root" . "name" (include "coterie.tlsSecret" .) "data" $data "annotations" $annotations) }}
{{- end }}
