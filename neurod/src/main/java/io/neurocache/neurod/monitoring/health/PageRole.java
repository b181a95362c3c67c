package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.http.UrlPath;
import java.util.regex.Pattern;

/**
 * What a page is for, judging by its URL. The names cannot be complete and visitors choose URLs, so
 * a role only ever withholds advice, and never decides what is cached.
 */
public enum PageRole {
    /** The URL says nothing about the page. */
    CONTENT,
    /** A cart, a checkout, an account, a login or an admin page. */
    PERSONAL,
    /** The installer of an application that the node can recognize once it is installed. */
    INSTALLER;

    private static final Pattern INSTALLERS =
            Pattern.compile("/(wp-admin/(install|setup-config)|core/install)\\.php|/mw-config/");

    /** Matches a whole segment or parameter, as in /cart.php and ?route=checkout/cart. */
    private static final Pattern PERSONAL_NAMES =
            Pattern.compile(
                    """
                    (?ix) [/=] (?: (?:my|your|view|shopping|add-?to|wp|mein|mon|mi) [-_]? )?
                    (?: cart | basket | bag | checkout | orders? | wishlist
                      | warenkorb | kasse | panier | commande | carrito | carrello | carrinho
                      | winkelwagen | koszyk | varukorg
                      | account | konto | compte | cuenta | me | session | register
                      | (?:log|sign) [-_]? (?:in|on|out|up) | admin (?:istrator)? )
                    (?: \\.\\w+ )? (?: [/?&;] | $ )
                    """);

    /** Returns the role of the page with the given path and query. */
    public static PageRole of(String target) {
        if (INSTALLERS.matcher(target.split("\\?", 2)[0]).find()) {
            return INSTALLER;
        }
        return PERSONAL_NAMES.matcher(UrlPath.decoded(target)).find() ? PERSONAL : CONTENT;
    }
}
