vcl 4.1;

# The edge cache. Envoy sends it the GETs that have passed its limits and rules, each with its service's policy in the headers
# of services/contract/src/edge.rs, and takes the misses back. See docs/decisions/edge-cache.md.
#
# A request goes through these steps (x-edge-step) until it has an answer:
#   look      for any answer. Without one, ask the service.
#   refresh   there is one that has expired: ask the service, briefly.
#   stale     that has failed, now or within 10 s: take the expired one, and refresh it in the background.
#   fallback  there is none either: take what is cached of another path.

import std;
import var;
import xkey;

# Misses of the catalogue and of pictures leave some of Envoy's connections to their hits.
backend catalogue { .host = "127.0.0.1:9904"; .max_connections = 256; }
backend pictures { .host = "127.0.0.1:9904"; .max_connections = 48; .wait_limit = 32; .wait_timeout = 1s; }
backend others { .host = "127.0.0.1:9904"; }

sub vcl_recv {
  if (req.restarts == 0) {
    call begin;
  }
  set req.grace = std.duration(req.http.x-edge-max-stale, 0s);
  if (req.http.x-edge-step == "refresh") {
    set req.grace = 0s;
  }
  if (req.http.x-edge-service == "pictures" && req.http.x-edge-cache == "anonymous") {
    set req.backend_hint = pictures;
    unset req.http.x-shop-role;
    set req.url = regsub(req.url, "\?.*", "");
  }
  # One stored response serves clients with and without gzip, so it must not vary by their header.
  if (req.http.accept-encoding && req.http.x-edge-cache == "anonymous") {
    if (req.http.accept-encoding ~ "(?i)(^|,)\s*gzip\s*($|,|;\s*q=(1|0\.0*[1-9]))") {
      set req.http.x-edge-gzip = "1";
    }
    unset req.http.accept-encoding;
  }
  # These answers are the same for all but staff, and the service is not told who asks.
  # Merchants' lists tell a customer that the role is missing, not the token.
  if (req.url !~ "^/api/v1/(products/(all|export|imports|pictures|search|[^/?]+/history)|vouchers|markets/tax-classes)"
      && req.http.x-edge-cache == "anonymous" && (!req.http.x-shop-role || req.http.x-shop-role == "customer")) {
    unset req.http.authorization;
    unset req.http.cookie;
    unset req.http.x-shop-user;
    unset req.http.x-shop-role;
  }
  if (req.http.x-edge-cache == "off" || req.http.authorization || req.http.cookie) {
    return (pass);
  }
  # Of what is cached, only lists read their query.
  if (req.restarts == 0 && req.http.x-edge-service == "product" && req.url !~ "^/api/v1/products(/suggestions)?\?") {
    set req.url = regsub(req.url, "\?.*", "");
  }
  return (hash);
}

sub begin {
  # Only the agent sends these two.
  if (req.method == "PURGE") {
    return (synth(204, xkey.purge(req.http.surrogate-key)));
  }
  if (req.method == "EXPIRE") {
    return (synth(204, xkey.softpurge("catalogue")));
  }
  # Envoy's health check.
  if (!req.http.x-edge-service) {
    return (synth(200));
  }
  if (req.http.x-edge-service != "product") {
    set req.backend_hint = others;
  }
  set req.http.x-edge-step = "look";
  set req.http.x-forwarded-for = req.http.x-real-ip;
}

sub vcl_hash {
  hash_data(req.http.x-edge-service);
  hash_data(req.url);
  if (req.http.x-edge-cache != "anonymous") {
    hash_data(req.http.host);
    hash_data(req.http.x-forwarded-proto);
  }
  return (lookup);
}

sub vcl_hit {
  if (obj.ttl <= 0s && req.http.x-edge-step == "look") {
    # A second, and twice what this answer took.
    set req.http.x-edge-patience = 1000 + 2 * std.integer(obj.http.x-envoy-upstream-service-time, 0);
    if (std.real(time=now) < std.real(var.global_get(req.http.x-edge-service), 0) + 10) {
      set req.http.x-edge-step = "stale";
      return (deliver);
    }
    set req.http.x-edge-step = "refresh";
    return (restart);
  }
  return (deliver);
}

sub vcl_miss {
  if (req.http.x-edge-step == "fallback") {
    return (synth(200, "Default"));
  }
  return (fetch);
}

sub vcl_backend_fetch {
  if (bereq.is_bgfetch) {
    set bereq.first_byte_timeout = 4s + std.duration(bereq.http.x-edge-patience + "ms", 1s);
  } elsif (bereq.http.x-edge-step == "refresh") {
    set bereq.first_byte_timeout = std.duration(bereq.http.x-edge-patience + "ms", 1s);
  }
  unset bereq.http.x-edge-patience;
  unset bereq.http.x-varnish;
  if (!bereq.uncacheable) {
    set bereq.http.x-shop-edge = "1";
    unset bereq.body;
    # A 304 would keep the headers of a degraded answer.
    unset bereq.http.if-none-match;
    unset bereq.http.if-modified-since;
    # Frameworks obey these, and one client would choose what all others get.
    unset bereq.http.x-forwarded-host;
    unset bereq.http.x-forwarded-port;
    unset bereq.http.x-forwarded-prefix;
    unset bereq.http.x-forwarded-scheme;
    unset bereq.http.x-http-method-override;
    unset bereq.http.x-original-url;
    unset bereq.http.x-rewrite-url;
  }
  return (fetch);
}

sub vcl_backend_response {
  # Any answer that is delivered replaces the expired one.
  if (bereq.is_bgfetch || bereq.http.x-edge-step == "refresh") {
    if (beresp.status >= 500) {
      return (error);
    }
    # These tell of one request, not of the service.
    if ((beresp.status >= 400 && "" + beresp.status !~ "401|403|404|410") || beresp.http.x-shop-degraded ~ "^(category-list|no-descriptions)$") {
      return (error(400));
    }
  }
  # Anybody can make up searches, which must not push the products out.
  set beresp.storage = storage.others;
  if (bereq.url ~ "^/api/v1/(products/[0-9a-f-]+|categories|recommendations/best-sellers)$") {
    set beresp.storage = storage.products;
  } elsif (bereq.url ~ "^/pictures/") {
    set beresp.storage = storage.pictures;
  }
  unset beresp.http.xkey;
  if (bereq.http.x-edge-cache == "anonymous" && beresp.http.surrogate-control) {
    set beresp.ttl = std.duration(regsub(beresp.http.surrogate-control, "max-age=", "") + "s", 0s);
    set beresp.http.xkey = "catalogue " + beresp.http.surrogate-key;
    unset beresp.http.surrogate-control;
    unset beresp.http.surrogate-key;
  }
  std.collect(beresp.http.cache-control);
  if (beresp.status >= 500 && bereq.http.x-edge-cache == "anonymous") {
    # For those who have waited for it.
    set beresp.ttl = 0.25s;
  } elsif (beresp.status == 410 && bereq.http.x-edge-service == "pictures" && bereq.http.x-edge-cache == "anonymous") {
    # It has cost a query, and no rate limit counts it.
    set beresp.ttl = 2s;
  } elsif (beresp.status != 200 || beresp.ttl <= 0s || beresp.http.set-cookie || beresp.http.vary ~ "\*"
      || (bereq.http.x-edge-cache != "anonymous" && beresp.http.cache-control !~ "(?i)\b(public|s-maxage)\b")
      || beresp.http.cache-control ~ "(?i)private|no-cache|no-store"
      || std.integer(beresp.http.content-length, 1048577) > 1048576) {
    # For so long, requests for it do not wait for each other.
    set beresp.uncacheable = true;
    set beresp.ttl = 5s;
    set beresp.grace = 0s;
  } elsif (beresp.http.cache-control ~ "(?i)(must|proxy)-revalidate") {
    set beresp.grace = 0s;
  } else {
    # The most that a policy can ask for.
    set beresp.grace = 24h;
  }
  call compress;
  # Envoy replaces these headers, and would otherwise parse them at every hit.
  unset beresp.http.server;
  unset beresp.http.x-request-id;
  return (deliver);
}

# Only responses of built-in services to requests without credentials are compressed, because they cannot contain a secret.
# The filters are set explicitly, because http_gzip_support would also change the requests and responses of custom services.
sub compress {
  if (bereq.http.x-edge-cache != "anonymous" || bereq.http.authorization || bereq.http.cookie
      || beresp.status != 200 || beresp.http.content-type != "application/json" || beresp.http.content-encoding
      || std.integer(beresp.http.content-length, 0) < 1024) {
    return;
  }
  if (!beresp.uncacheable) {
    set beresp.filters = "gzip";
    # The first client then gets a Content-Length too.
    set beresp.do_stream = false;
  } elsif (bereq.http.x-edge-gzip) {
    set beresp.filters = "gzip";
  }
}

# If others wait for the same answer, Varnish keeps this one for a second, beside the expired one.
sub vcl_backend_error {
  # When the service has last failed.
  if (beresp.status >= 500 && (bereq.is_bgfetch || bereq.http.x-edge-step == "refresh")) {
    var.global_set(bereq.http.x-edge-service, std.real(time=now));
  }
  if (bereq.is_bgfetch) {
    return (abandon);
  }
  set beresp.status = 503;
  set beresp.http.vary = "x-edge-step";
  set beresp.http.content-type = "application/problem+json";
  set beresp.body = """{"type":"about:blank","title":"Service unavailable","status":503,"tier":"service/"""
    + bereq.http.x-edge-service + """","detail":"gateway: too many requests wait for the service, or it broke off"}""";
  return (deliver);
}

sub vcl_deliver {
  if (resp.status >= 500) {
    call degrade;
  }
  if (req.http.x-edge-step == "fallback" || (req.http.x-edge-step == "stale" && obj.hits > 0 && obj.ttl <= 0s)) {
    set resp.http.x-shop-degraded = req.http.x-edge-step;
    set resp.http.cache-control = "no-store";
  } elsif (resp.http.xkey) {
    # Had it changed, it would have been purged.
    unset resp.http.age;
    unset resp.http.date;
  }
  if (resp.http.content-encoding == "gzip" && req.http.x-edge-cache == "anonymous" && !req.http.x-edge-gzip) {
    set resp.filters = "gunzip " + resp.filters;
  }
  # RFC 9211.
  if (obj.hits > 0) {
    set resp.http.cache-status = "shop; hit";
    if (resp.http.x-shop-degraded == "uncached") {
      unset resp.http.x-shop-degraded;
    }
  } elsif (obj.uncacheable) {
    set resp.http.cache-status = "shop; fwd=bypass";
  } else {
    set resp.http.cache-status = "shop; fwd=miss; stored";
  }
  unset resp.http.xkey;
  unset resp.http.via;
  unset resp.http.x-varnish;
  return (deliver);
}

sub degrade {
  if (req.http.x-edge-step == "refresh") {
    set req.http.x-edge-step = "stale";
    return (restart);
  }
  if (req.http.x-edge-fallback && req.http.x-edge-step != "fallback") {
    set req.url = req.http.x-edge-fallback;
    set req.http.x-edge-step = "fallback";
    set req.http.x-edge-cache = "anonymous";
    unset req.http.x-shop-role;
    return (restart);
  }
  if (req.http.x-edge-mode == "Default") {
    return (synth(200, "Default"));
  }
  if (req.http.x-edge-mode == "Omit") {
    return (synth(204, "Omit"));
  }
}

sub vcl_synth {
  set resp.http.cache-control = "no-store";
  unset resp.http.x-varnish;
  if (resp.reason == "Default") {
    set resp.http.x-shop-degraded = "default";
    set resp.http.content-type = "application/json";
    set resp.body = req.http.x-edge-default;
  } elsif (resp.reason == "Omit") {
    set resp.http.x-shop-degraded = "omitted";
  }
  return (deliver);
}
