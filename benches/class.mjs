// Writes a class's answers to `tests/course/clinic`, for timing `grade`: node benches/class.mjs FOLDER STUDENTS [WITH_CODE]
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const [folder, students, withCode = "0"] = process.argv.slice(2);
const saved = readFileSync(new URL("../tests/fixtures/released/formats/course-answers.toml", import.meta.url), "utf8");

mkdirSync(folder, { recursive: true });
for (let student = 1; student <= Number(students); student++) {
  // No two students share a variant or their code, so no result can be reused.
  const own = saved.replaceAll(/seed = \d{6,}/g, `seed = ${student}`).replace("function onStart", `/* ${student} */ $&`);
  const tables = own.split("\n\n").filter((table) => student <= Number(withCode) || !table.includes("onStart"));
  writeFileSync(join(folder, `${student}.toml`), tables.join("\n\n"));
}
