/** The file in Base64. The site's build puts it in place of the import. */
declare const base64: string;
export default base64;
