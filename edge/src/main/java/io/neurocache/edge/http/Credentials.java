package io.neurocache.edge.http;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request could carry a credential. Applications invent their own fields and
 * cookies for that, so no list of them is complete: everything counts that reaches the origin and
 * is not known to be harmless. Does not allocate.
 */
public final class Credentials {
    /** Cookies of analytics, advertising and consent scripts, and of proxies. No server's own. */
    private static final FieldNames HARMLESS_COOKIES =
            FieldNames.of(
                    """
                    _ga _ga_* _gid _gat _gat_* _gac_* _gcl_* __utm* __gads __gpi __eoi _fbp _fbc
                    _pk_id.* _pk_ses.* _pk_ref.* _hjSession* _clck _clsk _uetsid _uetvid _ym_*
                    _pin_unauth _ttp _tt_enable_cookie _rdt_uuid __hstc __hssc __hssrc hubspotutk
                    ajs_anonymous_id ph_phc_* sbjs_* tk_ai __stripe_mid __stripe_sid
                    OptanonConsent OptanonAlertBoxClosed CookieConsent cookieyes-consent
                    euconsent-v2 __cf_bm _cfuvid cf_clearance
                    """);

    private Credentials() {}

    /** Returns the name of the first field that could be a credential; null if all are harmless. */
    public static @Nullable String find(Fields request) {
        return request.findName(line ->
                line.isNamed("Cookie")
                        ? !areHarmless(line.value())
                        : !line.is(FieldKind.HARMLESS) && UpstreamFields.isShared(line));
    }

    private static boolean areHarmless(String cookies) {
        int end;
        for (int start = 0; start < cookies.length(); start = end + 1) {
            while (start < cookies.length() && cookies.charAt(start) == ' ') {
                start++;
            }
            int equals = -1;
            for (end = start; end < cookies.length() && cookies.charAt(end) != ';'; end++) {
                char c = cookies.charAt(end);
                // Some parsers begin another cookie after white space or a comma.
                if (!Tokens.isVisible(c) || c == ',') {
                    return false;
                }
                equals = equals < 0 && c == '=' ? end : equals;
            }
            if (start < end && (equals < 0 || !HARMLESS_COOKIES.contains(cookies, start, equals))) {
                return false;
            }
        }
        return true;
    }
}
