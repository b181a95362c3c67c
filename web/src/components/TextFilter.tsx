import { useLocation } from "../store/hooks";
import { replaceQuery } from "../store/location";

/** Edits the parameter `q` of the URL. The key / focuses it. */
export function TextFilter() {
    return (
        <input
            type="search"
            data-filter=""
            aria-label="Filter by text"
            placeholder="Filter by text  /"
            value={useLocation().query.get("q") ?? ""}
            onChange={(event) => replaceQuery({ q: event.target.value })}
        />
    );
}
