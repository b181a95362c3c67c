// Only the ordinary day starts the database and visits the pages that need it.
import { createConnection } from "mysql2/promise";

export async function query(statement, ...values) {
  const socketPath = `${process.env.DATA}/database.sock`;
  const connection = await createConnection({ socketPath, user: "root", database: "site" });
  const [rows] = await connection.query(statement, values).finally(() => connection.end());
  return rows;
}
