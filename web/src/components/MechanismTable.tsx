import { count } from "../domain/format";
import { accountRows, type Totals } from "../domain/prediction";

/** Lists the waits that each mechanism has avoided, and accounts for every origin request. */
export function MechanismTable({ total }: { total: Totals }) {
    return (
        <table className="mechanisms">
            <thead>
                <tr>
                    <th scope="col">Mechanism</th>
                    <th scope="col" className="number">
                        Waits avoided
                    </th>
                    <th scope="col" className="number">
                        Origin requests
                    </th>
                </tr>
            </thead>
            <tbody>
                {accountRows(total).map(({ name, meaning, waits, requests }) => (
                    <tr key={name}>
                        <th scope="row">
                            {name} <small>{meaning}</small>
                        </th>
                        <td className="number">{count(waits)}</td>
                        <td className="number">{count(requests)}</td>
                    </tr>
                ))}
            </tbody>
            <tfoot>
                <tr>
                    <th scope="row">Total</th>
                    <td className="number">{count(total.all.waits_avoided)}</td>
                    <td className="number" data-testid="received">
                        {count(total.received)}
                    </td>
                </tr>
            </tfoot>
        </table>
    );
}
