var _=class extends Error{constructor(t,i,r){super(i,r);this.reason=t;this.name="DeviceError"}},bt=class extends _{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function K(s,e){return s instanceof _?s:new _(e,String(s),{cause:s})}var we=()=>new _(
"CLOSED","the device is closed"),ie=(s="the device is not connected")=>new _("OFFLINE",s);function $e(s){let{reason:e,message:t}=K(
s,"STORE");return{reason:e,message:t}}var Ls=(s={})=>new _(s.title??"",`${s.title}: ${s.detail}`,{cause:s});function vt(s){
throw s}function Ji(s,e=vt){try{return s()}catch(t){return e(K(t,"INVALID_ARGUMENT")),()=>{}}}var Is={};function pe(s,e,t){if(s)return s;let i=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new _("UNSUPPORTED",`${i}There is no ${e} here: ${t}`)}function Pa(s,e,t){if(s?.byteLength===e)return new Uint8Array(
s);throw new _("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function qs(s){return Is.randomBytes?
Pa(Is.randomBytes(s),s,"randomBytes"):(pe(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes \
to setCryptography"),crypto.getRandomValues(new Uint8Array(s)))}function Zt(){let s=qs(16);return s[6]=s[6]&15|64,s[8]=s[8]&
63|128,Array.from(s,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function ei(s){
if(Is.sha256)return Pa(await Is.sha256(s),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",s,"buffer");let t=pe(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograp\
hy");return new Uint8Array(await t.digest("SHA-256",s))}async function Ra(){for(let s of["TextEncoder","atob","btoa"])pe(
globalThis[s],s,"add a polyfill");qs(1),await ei(new Uint8Array(1))}var Tc,Ca,X=s=>(Tc??=new(pe(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(s);function ke(s){let e="";for(let t of typeof s==
"string"?X(s):s)e+=String.fromCharCode(t);return btoa(e)}function ho(s=""){let e=atob(s),t=new Uint8Array(e.length);for(let i=0;i<
t.length;i++)t[i]=e.charCodeAt(i);return t}function Et(s){return s.length/4*3-(s.endsWith("==")?2:s.endsWith("=")?1:0)}var js=s=>ho(
s.payload),Ge=s=>(Ca??=new(pe(globalThis.TextDecoder,"TextDecoder","add a polyfill")),Ca.decode(js(s))),h=s=>Number(s??0),
u=s=>h(s?.seq_id),D=(s="")=>s.split("#",1)[0]||s;function Lt(s){let[e="",t=""]=/\.(\d+)/.exec(s)??[];return BigInt(Date.
parse(s.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var C=s=>s?Date.parse(s):0;function H(s,e){for(let t=0,
i=Math.min(s.length,e.length);t<i;t++)if(s.charCodeAt(t)!==e.charCodeAt(t))return s.codePointAt(t)-e.codePointAt(t);return s.
length-e.length}var Ce="tidemark.tags",Qi=16,yt="@all",Yi=s=>"@"+s,me=s=>"thread/"+s,Da=s=>s&&BigInt(s)<1n<<63n?Number(s):0,xe=(s="")=>Da(
/^thread\/([1-9]\d*)$/.exec(s)?.[1]);function ti(s=""){let[,e,t,i=""]=/^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(s)??[],r=Da(
t);return r&&X(i).length<=64?{target:r,key:i,removed:!!e}:void 0}function mo(s){if(s.length>Qi||new Set(s).size<s.length)
return"must be at most 16, each once";for(let e of s){if(typeof e!="string"||!/^[^\p{Cc}\p{Cs}]+$/u.test(e)||X(e).length>
128)return"must have 1 to 128 bytes of Unicode without control characters";if(e.startsWith("thread/")&&!xe(e))return"mus\
t name a thread as thread/SEQ";if(/^(un)?react\//.test(e)&&(!ti(e)||s.length>1))return"must have a reaction alone, with \
a SeqId and a key of 1 to 64 bytes"}return s.filter(xe).length>1?"must name at most one thread":void 0}function fo(s){let e=s?.[Ce];
return e?e.split(`
`):[]}function se(s){if(!s||s.source||s.revises)return[];let e=h(s.thread_seq_id),t=fo(e?ii(s.attributes,e):s.attributes);
return t.length===0||mo(t)?[]:t}function ii(s,e){let t=/^(thread|react|unreact)\/\d+/,i=se({attributes:s}).map(r=>r.replace(
t,"$1/"+e));return i.some(r=>t.test(r))||i.push(me(e)),{...s,[Ce]:i.join(`
`)}}var L=s=>xe(se(s).find(xe)),B=s=>ti(se(s)[0]),st=s=>B(s)?.target??L(s),po=(s,e)=>se(s).some(t=>t===yt||t===Yi(e));var T={NoDoubt:0,Suspected:1,Restored:2};var si=["everything","mentions","named-mentions","nothing"];var k={Background:0,Followed:1,OnScreen:2},Xi="tidemark.lifetime",Us=100*365*86400,Aa=(s="")=>/^[1-9]\d*$/.test(s)&&Number(
s)<=Us?Number(s):0;function ne(s){return 1e3*Aa(s.attributes?.[Xi])}var ri=s=>Aa(s.attributes?.["tidemark.timer"]),$=s=>Math.
max(s.floor,(s.expired??0)+1),Fs=s=>!/^(inbox\/|settings\/|_)/.test(s),Ea=["newest","attributes","role","left","joinedMi\
llis","hidden","hiddenAt","rewound","cleared","hiding","audience","clearedTo","recalled","unreached","dropped","leftAt",
"lostAfterMillis","bytes","pruned","muted","mutedUntilMillis","pinned","markedUnread","dialogAttributes","dialog","unsen\
t","attempted","unreadMentions","nextMention","unsentTags","selections","expired","expiredMillis","collapsedThreads","un\
readReplies","unreadThreads","threads","mainLine","mainOnly","unsentRead","unsentFollows","revived","hiddenTo","direct",
"newestBlocked","notificationLevel","timerSeconds","timers","blanks","blankMillis","unsummed","termless","channel","quie\
tReactions","reactionKeys","reactionsPerUser","quietRun"],rt="tidemark.silent";function Te(s,e=0){return{id:s,priority:k.
Background,intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,
consumed:e,activityMillis:0,doubt:T.NoDoubt,listed:!1,fromNow:!1}}var Ns="REVISION_CONFLICT",J="DIVERGED",ni="PARTICIPANTS_CHANGED",Ve="INHERITED",ze="OUTDATED",La=s=>!!s.reason&&!s.adrift,
Bs=s=>s.kind==="append"&&!(rt in s.attributes),_e=s=>!s.reason&&(s.state==="queued"||s.state==="unknown"),Ke=s=>s.kind===
"append"||s.kind==="edit",oi=s=>!!s.restored&&Ke(s)&&_e(s),wt=s=>s.kind==="append"&&!B(s);function y(s,e,t){if(!s)throw new _("INVALID_ARGUMENT",`${e} ${t}`)}function De(s,e,t){y(typeof e=="string"&&!/\p{Cs}/u.
test(e),s,"must be valid Unicode"),y(X(e).length<=t,s,`must have at most ${t} bytes`)}function Zi(s,e,t){y(/^\P{Cc}+$/u.
test(e),s,"must not be empty, or contain control characters"),De(s,e,t)}var Je=s=>Zi("timeline",s,320),Ia=s=>/^[^\p{Cc}\p{Cs}]+$/u.
test(s)&&X(s).length<=320,go=s=>/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.test(s)&&!isNaN(Date.parse(
s));function Q(s,e){y(Number.isSafeInteger(e)&&e>=0,s,"must be a whole number, and not negative")}function es(s){Zi("use\
r",s,255),y(!/#|^_|^role:/.test(s),"user",'must not contain "#", or begin with "_" or "role:"')}function qa({user:s,device:e,
maxBehind:t=0,maxStoreBytes:i=0}){es(s),Zi("device",e,64),Zi("user#device",`${s}#${e}`,255),Q("maxBehind",t),Q("maxStore\
Bytes",i)}function ja(s){let{kind:e,id:t,timeline:i,target:r=0,type:n,payload:o,attributes:a,clientTime:d,expectedRevision:l}=s;
Je(i),Zi("message_id",t,255),De("type",n??"",255),y(Et(o??"")<=262144,"payload","must have at most 256 KiB");let c=Object.
entries(a??{}).flat();for(let j of[...c,c.join("")])De("attributes",j,4096);y(a?.[""]===void 0,"attributes","must not ha\
ve an empty key"),It("tags",fo(a));let m=e==="append"&&a?.[rt]!==void 0;y(m||!B(s),"tags","has a reaction, which must be\
 a silent append"),y(!d||go(d),"client_time","must be in RFC 3339"),Q("target",r);let g=e==="edit"||e==="recall",v=g?r>0:
(e==="append"||e==="leave")&&r===0;y(v,"kind","must be append or leave without a target, or edit or recall with one");let x=s.
timerSeconds??0;y(x!==s.timerSeconds||wt(s),"timerSeconds","goes with an append that is no reaction"),Q("timerSeconds",x),
y(x<=Us,"timerSeconds","must be at most "+Us),y(!s.merge||e==="edit","merge","goes with an edit only"),l!==void 0&&(y(g,
"expectedRevision","goes with an edit or a recall only"),Q("expectedRevision",l))}function It(s,e){let t=mo(e);y(!t,s,t??
"")}function Ua(s,e,t){Je(s),De("type",e,255),y(Et(t)<=16384,"payload","must have at most 16 KiB")}var Fa={DeviceFrame:{id:"uint64",hello:"Hello",ping:"Ping",renew:"string",subscribe:"Subscribe",unsubscribe:"string",append:"\
AppendRequest",ack:"AckRequest",sync:"SyncRequest",revise:"ReviseRequest",read:"ReadRequest",verify:"VerifyRequest",list_cursors:"\
ListCursorsRequest",signal:"SignalRequest",watch:"Watch",set_participants:"SetParticipantsRequest",list_participants:"Li\
stParticipantsRequest",update_dialogs:"UpdateDialogsRequest",list_dialogs:"ListDialogsRequest",sync_dialogs:"SyncDialogs\
Request",count_tags:"CountTagsRequest",open:"Open",list_threads:"ListThreadsRequest",update_blocks:"UpdateBlocksRequest",
list_blocks:"ListBlocksRequest",search:"SearchRequest",checkpoint:"uint64",accept_withheld:"bool",frames:"DeviceFrame[]",
report:"Report",history:"History",after:"uint64",accept_echo:"bool",accept_hash:"bool"},Hello:{token:"string",user:"stri\
ng",device:"string",subscribe:"Follow[]",app_version:"string",announce_large:"bool"},Ping:{},Subscribe:{timelines:"Follo\
w[]"},AppendRequest:{timeline:"string",message_id:"string",sender:"string",type:"string",payload:"base64",attributes:"st\
ring{}",client_time:"Timestamp",expected_last_seq_id:"uint64",fan_out:"FanOut",advance_sender_cursor:"bool",timer_seconds:"\
uint32",expires_at:"Timestamp",advance_own_line:"bool"},AckRequest:{reader:"string",items:"AckItem[]",rewind:"bool",partial_success:"\
bool"},SyncRequest:{reader:"string",have:"SyncPosition[]",acks:"AckItem[]",max_bytes:"uint32",limit:"uint32",consistency:"\
Consistency",page_token:"string",partial_success:"bool"},ReviseRequest:{timeline:"string",seq_id:"uint64",expected_revision:"\
uint64",message_id:"string",sender:"string",content:"RevisedContent",redact:"bool"},ReadRequest:{timeline:"string",from_seq_id:"\
uint64",before_seq_id:"uint64",newest:"bool",from_time:"Timestamp",to_seq_id:"uint64",to_time:"Timestamp",limit:"uint32",
messages_only:"bool",sender:"string",max_bytes:"uint32",direction:"DIRECTION_UNSPECIFIED|DIRECTION_FORWARD|DIRECTION_BAC\
KWARD",consistency:"Consistency",reader:"string",ack:"ReadAck",without_content:"bool",tags:"string[]",without_reactions:"\
bool",without_replies:"bool",with_summaries:"bool",with_previous_digests:"bool",without_expired:"bool"},VerifyRequest:{timeline:"\
string",points:"VerifyPoint[]",consistency:"Consistency"},ListCursorsRequest:{timeline:"string",reader:"string",read_at_least:"\
uint64",count_only:"bool",page_size:"uint32",page_token:"string",consistency:"Consistency",order:"CURSOR_ORDER_UNSPECIFI\
ED|CURSOR_ORDER_ACTIVITY",timelines:"string[]",with_previews:"bool",max_bytes:"uint32",counts_above:"uint32"},SignalRequest:{
timelines:"string[]",sender:"string",type:"string",payload:"base64"},Watch:{presence:"string[]",receipts:"string[]",merge_receipts:"\
bool"},SetParticipantsRequest:{timeline:"string",add:"Join[]",remove:"string[]",fan_out:"bool",private_read_marks:"bool",
expected_version:"uint64",message:"AppendRequest",always_fan_out:"bool",readers_react:"bool",moderators_mention_all:"boo\
l",collapsed_threads:"bool",direct:"bool",private_deletions:"bool",messenger:"bool",added_by:"string",quiet_reactions:"b\
ool",reaction_limits:"ReactionLimits",channel_above:"uint32"},ListParticipantsRequest:{timeline:"string",user:"string",page_size:"\
uint32",page_token:"string",consistency:"Consistency",kept_deletions:"bool"},UpdateDialogsRequest:{user:"string",updates:"\
DialogUpdate[]",partial_success:"bool"},ListDialogsRequest:{user:"string",prefix:"string",page_size:"uint32",page_token:"\
string",consistency:"Consistency",with_previews:"bool",max_bytes:"uint32",with_hidden:"bool"},SyncDialogsRequest:{user:"\
string",prefix:"string",sync_token:"string",consistency:"Consistency",with_previews:"bool",max_bytes:"uint32"},CountTagsRequest:{
timeline:"string",reader:"string",tags:"string[]",seq_ids:"uint64[]",consistency:"Consistency"},Open:{follow:"Follow",close:"\
string[]"},ListThreadsRequest:{user:"string",prefix:"string",timeline:"string",page_size:"uint32",page_token:"string",consistency:"\
Consistency",with_previews:"bool",max_bytes:"uint32",all:"bool"},UpdateBlocksRequest:{user:"string",block:"string[]",unblock:"\
string[]"},ListBlocksRequest:{user:"string",consistency:"Consistency"},SearchRequest:{query:"string",prefix:"string",timeline:"\
string",sender:"string",type:"string",attributes:"string{}",since:"Timestamp",until:"Timestamp",timelines:"bool",order:"\
SEARCH_ORDER_UNSPECIFIED|SEARCH_ORDER_NEWEST|SEARCH_ORDER_SCORE",page_size:"uint32",page_token:"string",reader:"string"},
Report:{number:"uint64",marks:"Mark[]"},History:{cluster_id:"string",epoch:"uint32"},Follow:{timeline:"string",after_seq_id:"\
uint64",digest:"base64",newest:"bool",without_reactions:"bool",background:"bool"},FanOut:{recipients:"bool",inboxes:"str\
ing[]"},AckItem:{timeline:"string",delivered_seq_id:"uint64",read_seq_id:"uint64",floor_seq_id:"uint64",main_read_seq_id:"\
uint64"},SyncPosition:{timeline:"string",after_seq_id:"uint64",from_cursor:"bool",priority:"SYNC_PRIORITY_UNSPECIFIED|SY\
NC_PRIORITY_NORMAL|SYNC_PRIORITY_HIGH|SYNC_PRIORITY_LOW",digests:"VerifyPoint[]",only:"SeqInterval[]",catch_up:"CatchUp"},
Consistency:{linearizable:"ConsistencyLinearizable",session:"ConsistencySession",local:"ConsistencyLocal"},RevisedContent:{
type:"string",payload:"base64",attributes:"string{}"},ReadAck:{delivered_seq_id:"uint64",read_seq_id:"uint64"},VerifyPoint:{
seq_id:"uint64",digest:"base64"},Join:{user:"string",role:"PARTICIPANT_ROLE_UNSPECIFIED|PARTICIPANT_ROLE_READER|PARTICIP\
ANT_ROLE_WRITER|PARTICIPANT_ROLE_MODERATOR",first_seq_id:"uint64",mark_read:"bool"},ReactionLimits:{keys:"string[]",per_user:"\
uint32"},DialogUpdate:{timeline:"string",muted:"bool",muted_until:"Timestamp",pinned:"bool",marked_unread:"bool",read_seq_id:"\
uint64",floor_seq_id:"uint64",hide_before_seq_id:"uint64",set_attributes:"string{}",remove_attributes:"string[]",read_tags:"\
TagMark[]",main_read_seq_id:"uint64",notification_level:"NOTIFICATION_LEVEL_UNSPECIFIED|NOTIFICATION_LEVEL_EVERYTHING|NO\
TIFICATION_LEVEL_MENTIONS|NOTIFICATION_LEVEL_NAMED_MENTIONS|NOTIFICATION_LEVEL_NOTHING",follow_threads:"uint64[]",leave_threads:"\
uint64[]",removed_before_seq_id:"uint64"},Mark:{timeline:"string",stored_seq_id:"uint64",read_seq_id:"uint64",main_read_seq_id:"\
uint64"},SeqInterval:{first:"uint64",last:"uint64"},CatchUp:{last_seq_id:"uint64",skip_above:"uint64",newest_stored:"Tim\
estamp"},ConsistencyLinearizable:{},ConsistencySession:{position:"base64"},ConsistencyLocal:{max_staleness_millis:"uint6\
4"},TagMark:{tag:"string",read_seq_id:"uint64"}};var bo=524256,Ws=(s,e)=>t=>typeof t!="object"&&(s?/^-?(0|[1-9]\d*)$/:/^(0|[1-9]\d*)$/).test(String(t))&&Math.abs(Number(
t))<=2**e-1,Na=s=>e=>typeof e=="string"&&s.test(e);function _c(s){if(!Na(/^([A-Za-z\d+/]*|[\w-]*)={0,2}$/)(s))return!1;let e=s.
length%4;return s.endsWith("=")?e===0:e!==1}var Mc={string:s=>typeof s=="string",bool:s=>typeof s=="boolean",base64:_c,uint32:Ws(
!1,32),uint64:Ws(!1,64),int32:Ws(!0,31),int64:Ws(!0,63),Timestamp:s=>typeof s=="string"&&go(s),Duration:Na(/^-?\d+(\.\d{1,9})?s$/)};
function vo(s,e){return y(Object.prototype.toString.call(e)==="[object Object]",s,"must be an object"),Object.entries(e).
filter(([,t])=>t!==void 0)}function Hs(s,e,t){let i=t instanceof Date?t.toJSON():t,r=Fa[e];if(e.endsWith("[]")){y(Array.
isArray(i),s,"must be an array");for(let n of i)Hs(s,e.slice(0,-2),n)}else if(e.endsWith("{}"))for(let[n,o]of vo(s,i))De(
s,n,bo),Hs(`${s}.${n}`,e.slice(0,-2),o);else if(r)for(let[n,o]of vo(s,i)){let a=r[n.replace(/[A-Z]/g,d=>"_"+d.toLowerCase())];
y(typeof a=="string",n,`is no field of ${s}`),o!==null&&Hs(`${s}.${n}`,a,o)}else{let n=Mc[e]?.(i)??(typeof i=="number"||
e.split("|").includes(i));y(n&&typeof i!="bigint",s,"must be of the type "+e),typeof i=="string"&&De(s,i,bo)}}function yo(s){
let e=vo("request",s).filter(([,t])=>t!==null).map(([t])=>t);for(let t of e)y(!/^(hello|frames|report|history|after)$/.test(
t),t,"is the device's to send");Hs("request","DeviceFrame",s),y(e.filter(t=>!/^(id$|accept)/.test(t)).length===1,"reques\
t","must have exactly one call"),y(X(JSON.stringify(s)).length<=bo,"request","must have less than 512 KiB of JSON")}var ai={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0,listLoaded:!1,caughtUp:!1,suspended:!1,readOnly:!1};var Ae="a",$s="b",Gs=s=>"t"+s,Qe=(s,e)=>`m${s}${zs(e)}`,kt=(s,e)=>`s${s}${zs(e)}`,Vs=(s,e)=>`i${s}${zs(e)}`,is=s=>"p"+
s,wo=s=>"o"+zs(s),zs=s=>s.toString(16).padStart(16,"0");async function oe(s,e,t){return(await s.scan(e,t)).map(([i,r])=>{
try{let n=JSON.parse(r);if(n?.constructor!==Object)throw new TypeError("no object");return n}catch(n){throw xt(`the reco\
rd ${JSON.stringify(i)} cannot be read`,n)}})}function xt(s,e){return new _("CORRUPT","the local store is damaged: "+s,{
cause:e})}var Ks=()=>new _("NEWER","the local store was written by a newer version");async function Ba(s,e,t,i=!1){let[r]=await oe(
s,Ae,Ae),n=r??{layout:t.length,reader:e,history:""},o=()=>({deletes:[],puts:new Map([[Ae,JSON.stringify(n)]])});if(r||await s.
commit(o()),i?D(n.reader)!==D(e):n.reader!==e)throw new _("OTHER_ACCOUNT","the local store belongs to another account: "+
n.reader);if(!(n.layout>=0&&n.layout<=t.length))throw Ks();for(let a of t.slice(n.layout)){n.layout++;let d=o();await a(
s,d),await s.commit(d)}return n}var di=s=>s.commit({deletes:[["","\uFFFF"]],puts:new Map}),ts=class{#e=new Map;#t=[];async scan(e,t){
return this.#t.slice(this.#i(e),this.#i(t+"\0")).map(i=>[i,this.#e.get(i)])}async commit(e){for(let[t,i]of e.deletes){let r=this.#i(
t);for(let n of this.#t.splice(r,this.#i(i+"\0")-r))this.#e.delete(n)}for(let[t,i]of e.puts)this.#e.has(t)||this.#t.splice(
this.#i(t),0,t),this.#e.set(t,i)}#i(e){let t=0;for(let i=this.#t.length;t<i;){let r=t+i>>>1;this.#t[r]<e?t=r+1:i=r}return t}},
Js=s=>`${s?.cluster_id??""}/${s?.epoch??0}`;function Qs({history:s}){let[,e,t]=/^(.+)\/(\d+)$/s.exec(s)??[];return e?{cluster_id:e,
epoch:Number(t)}:void 0}var li=class{#e;#t=new Map;note(e,t){if(e==="watch"&&(this.#e=t),e!=="follow"&&e!=="followAgain"&&e!=="forget")return;let[
i,r=k.Background]=t;r===k.Background?this.#t.delete(i):this.#t.set(i,r)}repeat(e){let t=[...this.#t].map(i=>e.run("follo\
wAgain",...i));this.#e&&t.push(e.run("watch",...this.#e));for(let i of t)i.catch(()=>{})}};var Oc=()=>new _("SUSPENDED","the device is suspended"),ci=class{constructor(e,t,i){this.open=t;this.store=i;this.#s=e}#e=new Set;#t=new Map;#i=new li;#s;#r=ai;#n=!1;#o;#a=!1;#d=!1;#l;get clockOffset(){
return(this.#s??this.#r).clockOffset}get#u(){return this.#r.suspended?Oc():we()}async run(e,...t){for(;this.#l;)await this.#l;
if(e==="logout"){if(this.#a||!this.#s)return this.#b(()=>this.#f());this.#d=!0}if(this.#s){let i=await this.#s.run(e,...t);
return this.#i.note(e,t),i}if(e!=="setOnline"||!this.#r.suspended)throw this.#u;this.#o=!!t[0]}observe(e,t,i){let r={query:e,
observer:t,refused:i},n=!1,o=a=>{this.#p(r,a),this.#e.add(r)};return this.#l?this.#h(()=>n||o(vt)):o(),()=>{n=!0,this.#e.
delete(r),r.detach?.()}}consume(e,t){let i=new Map,r=async n=>{for(;i.has(n.timeline);)await i.get(n.timeline);let o=Promise.
resolve(t(n)).finally(()=>i.delete(n.timeline));return i.set(n.timeline,o.catch(()=>{})),o};this.#t.set(e,r),this.#s?.consume(
e,r)}close(){return this.#h(()=>(this.#d=!0,this.#s?this.#s.close():this.#y()))}suspend(){return this.#b(async()=>{await this.#m(
!1);let e=this.#s;if(e){this.suspending?.(),this.#s=void 0,this.#r=e.status,await e.close(),this.#n=e.offline,this.#o=void 0;
try{await this.#c(!1)}finally{this.#g({phase:"offline",error:void 0,suspended:!0,caughtUp:!1})}}})}resume(){return this.#b(
async()=>{if(await this.#m(!0),this.#s)return;await this.#c(!0);let e=this.#o,t=await this.open(e===void 0?this.#n:!e).catch(
async i=>{throw await this.#c(!1),i});this.#s=t,e===t.offline&&t.run("setOnline",e).catch(()=>{}),this.#i.repeat(t),this.#t.
forEach((i,r)=>t.consume(r,i));for(let i of this.#e)this.#p(i,vt)})}async#m(e){let{phase:t,error:i}=this.#s?.status??this.#r;
if(this.#d)throw we();if(t==="failed")throw await this.#c(e),new _(i.reason,i.message)}async#c(e){e===this.#a&&(this.#a=
!0,await(e?this.store?.reacquire?.():this.store?.release?.()),this.#a=!e)}async#f(){if(await this.#c(!0),this.#s)return this.#s.
run("logout");await(this.store?di(this.store):(await this.open(!0)).run("logout")),this.#y()}#y(){this.#d=!0,this.#g({phase:"\
failed",error:$e(we()),suspended:!1})}#g(e){this.#r={...this.#r,...e};for(let t of this.#e)this.#p(t)}#p(e,t){let i=this.#s,
{query:r,refused:n=t}=e,o=d=>{this.#s===i&&this.#e.has(e)&&e.observer(d)},a=d=>{this.#s===i&&queueMicrotask(()=>this.#e.
delete(e)&&n(d))};if(e.detach=i?.observe(r,o,n&&a),!i){if(r.of==="synced")return a(this.#u);r.of==="status"&&queueMicrotask(
()=>o(this.#r)),this.#r.suspended&&(r.of==="presence"&&queueMicrotask(()=>o({})),r.of==="typing"&&queueMicrotask(()=>o([])))}}async#h(e){
for(;this.#l;)await this.#l;return e()}#b(e){return this.#h(()=>{let t=e().catch(r=>Promise.reject(K(r,"STORE"))),i=()=>this.#l=
void 0;return this.#l=t.then(i,i),t})}};var ko="typing",xo="typing.stop",Wa=2e3,Ha=2*Wa,Ys=class{constructor(e){this.changed=e}#e=new Map;of(e){return[...this.#e.
get(e)?.keys()??[]].sort(H)}start(e,t){let i=this.#e.get(e)??new Map;i.has(t)||this.changed(e),clearTimeout(i.get(t)),i.
set(t,setTimeout(()=>this.stop(e,t),Ha)),this.#e.set(e,i)}stop(e,t){let i=this.#e.get(e);i?.has(t)&&(clearTimeout(i.get(
t)),i.delete(t),i.size===0&&this.#e.delete(e),this.changed(e))}clear(){for(let[e,t]of this.#e)for(let i of t.keys())this.
stop(e,i)}},Xs=class{#e=new Map;next(e,t){let i=Date.now();for(let[r,n]of this.#e)(i<n||i>=n+Ha)&&this.reset(r);if(!t)return this.#e.
delete(e)?xo:void 0;if(!(i<(this.#e.get(e)??-1/0)+Wa))return this.#e.set(e,i),ko}reset(e){this.#e.delete(e)}};function ae(s,{type:e="",payload:t="",attributes:i={}}){let r={...s,type:e,payload:t,attributes:i};return delete r.withheld,
r}function ui(s){if(!s.gap)return s;let e={...s};return delete e.gap,e}var hi=s=>!s.source&&!!s.revises,Ee=s=>!s.revises&&
!s.silent,nt=(s,e)=>!!s.threads&&L(e)>0,qt=(s,e)=>(s.tag??"")===(e.tag??"")&&!s.withoutReplies==!e.withoutReplies,jt=(s,e)=>!B(
e)&&(!s.tag||se(e).includes(s.tag))&&!(s.withoutReplies&&L(e)),Zs=(s,e)=>e.kind!=="append"||jt(s,e);var To=3e3,Sc=5e3,_o=1e4,Pc=3e4,Rc=4,Cc=8192,Dc=32,Ac=4,Ec=6e4,er=class{constructor(){this.factor=1;this.#e=0}#e;allows(e,t=0){
return this.factor*(e+(t>Cc?t/Rc:0))}ranOut(){this.factor=Math.min(2*this.factor,Dc),this.#e=Date.now()}waited(e){let t=e<
To;t&&Math.abs(Date.now()-this.#e)<Ec||(t&&(this.factor=Math.max(this.factor/2,1)),this.#e=Date.now())}},tr=class{constructor(e,t){
this.patience=e;this.watched=t;this.#d()}#e=new Map;#t=0;#i=0;#s;#r=!1;#n="waiting";#o=Date.now();#a;sent(e){if(e.ping)return this.#u();
this.#t+=JSON.stringify(e).length,h(e.id)&&(this.#e.set(h(e.id),this.#t),this.#t=0,this.#n==="idle"&&this.#d())}heard(e){
this.#n!=="idle"&&this.patience.waited(Date.now()-this.#o),this.#e.delete(h(e.id)),this.#i=e.coming_bytes??0,this.#r||=!!e.
welcome,e.pong&&(this.#t=0),this.#e.size>0||this.#i>0?this.#d():this.stop()}measured(e){this.#s=Math.min(this.#s??To,e)}stop(){
this.#n="idle",clearTimeout(this.#a)}#d(){if(this.#n="waiting",this.#o=Date.now(),this.#r)return this.#c(To+2*(this.#s??
0),()=>this.#l());this.#c(Pc*Math.min(this.patience.factor,Ac),()=>this.#m(0))}#l(){this.#n="suspicious",this.watched.probe()}#u(){
if(this.#n==="pinged")return;this.#n==="idle"&&(this.#o=Date.now());let e=this.#n==="suspicious"?Sc+2*(this.#s??0):_o;this.#n=
"pinged",this.#m(this.watched.pongTime()??e)}#m(e){let t=[...this.#e.values()].reduce((o,a)=>o+a,this.#t+this.#i),i=this.
patience.allows(e,t),r=Date.now()+i,n=()=>{this.patience.ranOut(),this.watched.silent()};if(i===0)return n();this.#c(i,()=>Date.
now()>r+1e3?this.#c(1e3,n):n())}#c(e,t){clearTimeout(this.#a),this.#a=setTimeout(t,e)}};var mi="NOT_ATTEMPTED";function I(s){return!s||s.title===mi?!0:s.retry_after_millis!==void 0||(s.status??0)>=500||s.status===
401}var Ye=s=>s?.title==="UPGRADE_INCOMPLETE"||s?.status===501,Ut=s=>!!s&&I(s)&&(s.retry_after_millis===void 0||s.title===
"OUTCOME_UNKNOWN");function $a(s,e){let t=[s].flat(),i=o=>/^(https|wss):/.test(o),r=Math.floor(Math.random()*t.length),n;return o=>{let a=t[r++%
t.length].replace(/\/$/,""),d=n&&(i(n)||!i(a))?n:a;return n=void 0,e(d,{frame(l){n=l.goodbye?.metadata?.elsewhere??n,o.frame(
l)},closed:l=>o.closed(l)})}}var ir=new WeakMap,Ft=class extends _{constructor(){super("OFFLINE","the stream has to be o\
pened again")}};var Nt=class extends _{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=t}},Lc=3e5,sr=8,Ic=8,Ga=2**
40,rr=class{constructor(e,t,i){this.options=e;this.owner=t;this.#e=new Set;this.#t=new Map;this.#i=[];this.#s=[];this.#n=
!1;this.#o=Ga;this.#d=[];this.#l=0;this.#u=0;this.#m=0;this.welcome={};this.welcomed=!1;this.upgraded=!1;this.#a=new tr(
i,{probe:()=>this.probe(),pongTime:()=>this.#r?.pongTime,silent:()=>this.end(ie("the gateway is silent"))}),this.#y().catch(
r=>this.end(r))}#e;#t;#i;#s;#r;#n;#o;#a;#d;#l;#u;#m;#c;#f;async#y(){let{user:e,device:t,appVersion:i,dial:r}=this.options,
n=await this.options.token?.();if(this.#n)return;this.#r=r({frame:a=>this.#h(a),closed:a=>this.end(a)});let o={user:e,device:t,
token:n,app_version:i};ir.set(o,async()=>{this.upgraded=!0,this.#n||await this.owner.upgraded()}),this.#b({hello:o},a=>{
if(!a.welcome)return this.end(ie("the gateway has sent no welcome"));this.welcome=a.welcome,this.welcomed=!0,this.#s=[];
for(let d=0;d<sr;d++)this.#g(d);this.owner.welcomed(),this.#k(Math.max(a.welcome.heartbeat_millis??0,100)),this.#_(a.welcome)})}get dialled(){
return!!this.#r}get alive(){return!this.#n}end(e){if(!this.#n){this.#n=!0,this.#e.forEach(t=>clearTimeout(t)),this.#a.stop(),
this.#r?.close();for(let t of this.#i.splice(0))t.reject(e instanceof Ft?e:ie());this.owner.ended(K(e,"OFFLINE"))}}send(e){
this.#n||(this.#u=Date.now(),e.append&&!this.welcomed&&this.#s.push(e),this.#a.sent(e),this.#r.send(e))}call(e){return new Promise(
(t,i)=>{if(this.#n)throw ie();let r=this.#i.push({request:e,resolve:t,reject:i})-1;r<sr&&this.welcomed&&this.#g(r)})}#g(e){
let t=this.#i[e];t&&this.#b(t.request,i=>{this.#i.splice(this.#i.indexOf(t),1),this.#g(sr-1),t.resolve(i)})}watch(e){if(!this.
welcomed)return;let t=this.#f;this.#f=e,t||this.#p()}#p(){let e=this.#f;this.#b({watch:{...e,merge_receipts:this.welcome.
merges_receipts||void 0}},({problem:t})=>{if(t&&I(t))return this.#w(1e3,()=>this.#p());this.owner.watched(e,t),this.#f!==
e?this.#p():this.#f=void 0})}probe(){if(!this.welcomed)return;let e=Date.now();this.#d.push(this.#b({ping:{}},({pong:t={}})=>this.#x(
e,t))),this.#d.length>Ic&&this.#t.delete(this.#d.shift())}#h(e){if(this.#n||(this.#a.heard(e),this.#l=Date.now(),e.coming_bytes))
return;if(((e.problem??e.report_failed?.problem)?.status??0)>=500&&(this.#m=0),e.goodbye){for(let{id:r}of this.#s)this.owner.
frame({id:r,problem:{title:mi}});return this.#M(e.goodbye)}let t=h(e.id);if(t<Ga)return this.owner.frame(e);let i=this.#t.
get(t);this.#t.delete(t),i?.(e)}#b(e,t){let i=++this.#o;return this.#t.set(i,t),this.send({...e,id:String(i)}),i}#w(e,t){
if(this.#n)return;let i=setTimeout(()=>this.#e.delete(i)&&t(),Math.min(e,2**31-1));this.#e.add(i)}#M(e){let t=this.welcomed&&
e.title==="INVALID_ARGUMENT"?this.#i.splice(0,sr):[];for(let i of t)i.reject(new Nt(e));this.end(new Nt(t.length>0?{...e,
retry_after_millis:0}:e))}#k(e){let t=Date.now(),i=t-Math.min(this.#l,this.#u),r=this.upgraded&&t-this.#m<Lc&&i>=0&&i<e,
n=t+e-(r?i:0);r||this.probe(),this.#w(n-t,()=>{Date.now()>n+e+_o?this.end(ie("the device has slept")):this.#k(e)})}#x(e,t){
let i=Math.abs(Date.now()-e)/2;this.#a.measured(2*i);let r=this.#r.clockStep??1,n=Math.round(h(t.clock_millis)+r/2-e-i),
o=Math.ceil(i+r/2)+1,a=this.#c,d=a&&Math.abs(n-a.clockOffset)>o+a.clockError;h(t.clock_millis)&&(!a||o<=a.clockError||d)&&
(this.#c={clockOffset:n,clockError:o}),this.#m=t.cluster_available?Date.now():0,this.owner.pong(!!t.cluster_available,this.#c)}#_({
expires_in_millis:e}){let{token:t}=this.options;if(e===void 0||!t)return;let i=h(e)/2,r=o=>this.#_(o?.welcome??{expires_in_millis:String(
i)}),n=async()=>this.#b({renew:await t()},r);this.#w(Math.max(i,100),()=>n().catch(()=>r()))}};var qc=1e3,Va=3e4,nr=class{constructor(e,t){this.options=e;this.subscriber=t;this.status=ai;this.#i=0;this.#r=new er;this.#o=
!1;this.#a=new AbortController;let{signal:i}=this.#a;globalThis.addEventListener?.("online",()=>this.#d(!0),{signal:i}),
globalThis.addEventListener?.("offline",()=>this.#d(!1),{signal:i});let r=()=>document.hidden?t.suspending():this.#l();globalThis.
document?.addEventListener("visibilitychange",r,{signal:i});let n={signal:i,capture:!0};globalThis.document?.addEventListener(
"freeze",()=>t.suspending(),n),globalThis.addEventListener?.("pagehide",()=>t.suspending(),n),this.wanted=!e.offline}#e;#t;#i;#s;#r;#n;#o;#a;begin(e){
this.#n=e,this.status.phase!=="stopped"&&this.setOnline(this.wanted)}setOnline(e){this.wanted=e,this.#u(e?"connecting":"\
offline")}fail(e){this.#a.abort(),this.#u("failed",e)}watch(e){this.#s=e,this.status.phase==="online"&&this.#e.watch(e)}async call(e){
if(this.status.phase!=="online")throw ie();if(e.search&&this.#e.welcomed&&!this.#e.welcome.searches)throw new _("UNSUPPO\
RTED","the gateway does not search: start it with --search");return this.#e.call(e).catch(t=>t instanceof Ft?this.call(e):
Promise.reject(t))}async search(e){let{search:t,problem:i}=await this.call({search:e});if(!t)throw Ls(i);return t}hurry(){
this.status.phase==="connecting"&&!this.#e&&this.#u("connecting")}#d(e){this.wanted&&this.status.phase!=="stopped"&&this.#u(
e?"connecting":"offline")}#l(){this.status.phase==="online"?this.#e.probe():this.hurry()}#u(e,t){if(this.status.phase!==
"failed"){if(this.#e?.end(ie()),clearTimeout(this.#t),this.#i=0,this.#n&&e!=="failed")return this.#m("offline",this.#n);
this.#m(e,t),e==="connecting"&&this.#f()}}#m(e,t){this.#c({phase:e,error:t&&{reason:t.reason,message:t.message}})}#c(e){
this.status={...this.status,...e},this.subscriber.statusChanged()}#f(){let e=Date.now(),t=async()=>{try{return await this.
options.token()}catch(r){throw r instanceof bt&&queueMicrotask(()=>i.end(r)),r}},i=new rr({...this.options,token:this.options.
token&&t},{upgraded:()=>this.subscriber.connected(i),welcomed:()=>{this.#c({phase:"online",error:void 0,clusterAvailable:!0,
receiptsOnScreen:i.upgraded}),i.upgraded||this.subscriber.connected(i),this.#s&&i.watch(this.#s)},frame:r=>this.subscriber.
frame(r),watched:(r,n)=>this.subscriber.watched(r,n),pong:(r,n)=>{this.#c({clusterAvailable:r}),n&&this.subscriber.measured(
n)},ended:r=>{if(this.#e=this.#s=void 0,(i.welcomed||i.upgraded)&&this.subscriber.disconnected(),r instanceof Ft&&i.welcomed)
return this.#f();i.welcomed||(this.#o||=i.dialled&&!(r instanceof Nt)),Date.now()-e>Va&&(this.#i=0),this.#y(r)}},this.#r);
this.#e=i}#y(e){if(e instanceof bt)return this.#m("stopped",e);let t=e instanceof Nt?e.problem:void 0;if(t?.title==="REP\
LACED"&&this.#o)this.#o=!1;else if(!I(t)||t?.status===401&&!this.options.token)return this.#m("stopped",e);let i=Math.random()*
Math.min(qc*2**this.#i++,Va);this.#m("connecting",e),this.#t=setTimeout(()=>this.#f(),t?.retry_after_millis??i)}};var f=(s,e=Number.MAX_SAFE_INTEGER)=>({first:s,last:e}),R=s=>f(s,s);function w(s,e){for(let t=0,i=s.length;t<i;){let r=t+
i>>>1,n=s[r];if(n.last<e)t=r+1;else if(n.first>e)i=r;else return n}}function Mo(s,e){return e.last<e.first||(w(s,e.first)?.
last??-1)>=e.last}function O(s,e){if(e.last<e.first)return s;let t=[],i=[];for(let r of s)r.last+1<e.first?t.push(r):r.first>
e.last+1?i.push(r):e=f(Math.min(r.first,e.first),Math.max(r.last,e.last));return[...t,e,...i]}function M(s,e){if(e.last<
e.first)return s;let t=[];for(let i of s)i.first<e.first&&t.push(f(i.first,Math.min(i.last,e.first-1))),i.last>e.last&&t.
push(f(Math.max(i.first,e.last+1),i.last));return t}function or(s,e){let t=[],i=0;for(let r of s){let{first:n}=r;for(let o;(o=
e[i])&&o.first<=r.last&&(o.first>n&&t.push(f(n,o.first-1)),n=Math.max(n,o.last+1),!(n>r.last));i++);n<=r.last&&t.push(f(
n,r.last))}return t}function Me(s,e){return s.map(t=>f(Math.max(t.first,e.first),Math.min(t.last,e.last))).filter(t=>t.first<=
t.last)}function za(s,e,t){for(let i of[...Me(s,f(1,e))].reverse()){if(i.last+1-i.first>=t)return i.last+1-t;t-=i.last+1-
i.first}return 1}var[fi,ss,rs]=[0,1,2];function Tt(s){let e=s.attributes?.["tidemark.priority"];return e==="low"?fi:e==="high"?rs:ss}var Bt="tidemark.salt",jc=/^[A-Za-z0-9_-]{22}$/;function Z(s){if(!jc.test(s.attributes?.[Bt]??""))return s;let e={...s.attributes};
return delete e[Bt],{...s,attributes:e}}function Ka(s){return s.kind==="arrived"?{...s,new:Z(s.new)}:s.kind==="revised"?
{...s,old:Z(s.old),new:Z(s.new)}:"operation"in s?{...s,operation:Z(s.operation)}:s}var Uc=256,Fc=100,Ja=s=>new Promise(e=>setTimeout(e,s)),ar=class{constructor(e){this.access=e;this.handlers=new Map;this.#e=
new Set;this.#t=[fi,ss,rs].map(()=>new Map)}#e;#t;wake(e,t){for(let i of this.#t)i.delete(e);for(let[i,r]of this.handlers)
!t||!e.startsWith(i)||t.consumed>=t.complete||(this.#t[Tt(t)].set(e,t.priority),!this.#e.has(e)&&(this.#e.add(e),this.#s(
e,r).catch(()=>this.#e.delete(e))))}#i(e){let t=this.#t.findIndex(i=>i.has(e)&&i.get(e)!==k.OnScreen);return t>=0&&!this.
access.ended()&&this.#t.slice(t+1).some(i=>i.size>0)}async#s(e,t){let[i,r,n]=await this.access.look(async o=>{let a=o.timeline(
e)??Te(e),d=Math.min(Math.max(a.consumed,$(a)-1)+Uc,a.complete);return[a.consumed,d,await o.messages(e,f(a.consumed+1,d))]});
for(let o of n)for(this.#i(e)&&await Ja(Fc);!this.access.ended()&&!await Nc(t,o);)await Ja(1e3);await this.access.write(
(o,a)=>(this.#e.delete(e),o.markConsumed(a,e,i,r)))}};async function Nc(s,e){try{return await s(Z(e)),!0}catch{return!1}}var pi=class{constructor(e,t,i){this.field=e;this.limit=t;this.unit=i;this.#e=new Map;this.#t=new Map;this.all=new Set}#e;#t;check(e,t){
let i=new Set(this.of(e).filter(o=>this.#t.get(o)===1)),r=new Set(t.filter(o=>i.has(o)||!this.all.has(o))),n=this.all.size-
i.size+r.size;y(n<=this.limit,this.field,`would have ${n} ${this.unit} on this device; limit is ${this.limit}`)}set(e,t){
this.#i(e,-1),t.length>0?this.#e.set(e,[...new Set(t)]):this.#e.delete(e),this.#i(e,1)}#i(e,t){for(let i of this.of(e)){
let r=(this.#t.get(i)??0)+t;this.#t.set(i,r),this.all.add(i),!(r>0)&&(this.#t.delete(i),this.all.delete(i))}}of(e){return this.#e.
get(e)??[]}};var dr=class{constructor(e,t){this.timeline=e;this.changed=t;this.open=!1;this.nextPage="";this.#e=new Map;this.#t=0;this.#i=
!1}#e;#t;#i;#s;byUser(){if(!this.#i)return;let e=new Map;for(let[t,{delivered:i,read:r,from:n}]of this.#e){let o=D(t),a=e.
get(o)??{delivered:0,read:0};t===o&&(a.read=r),a.delivered=Math.max(a.delivered,i,a.read),n>(a.from??0)&&(a.from=n),e.set(
o,a)}for(let t of e.values())for(let i of["delivered","read"])t[i]<(t.from??0)&&(t[i]=0);return Object.fromEntries(e)}take({
reader:e="",delivered_seq_id:t,read_seq_id:i,from_seq_id:r,log_index:n}){let o=h(n);if(e.endsWith("#tidemark.hidden")||o<
(this.#e.get(e)?.logIndex??0))return;let a={delivered:h(t),read:h(i),from:h(r),logIndex:o};this.#e.set(e,a),this.#i=!0,this.
changed()}count(e){if(this.clear(),!!e.read?.length){this.counts=e,this.nextPage=void 0;for(let t of e.highest??[])this.
take({...t,reader:t.user})}}readBy(e){if(!this.counts)return;let t={};for(let i of e.map(u)){for(let r of this.counts.read??
[])u(r)<=i&&(t[i]=h(r.users));i>h(this.counts.last_seq_id)&&(t[i]=0)}return t}restart(e){this.open=e,this.nextPage=e?void 0:
"",this.#t++,clearTimeout(this.#s);for(let t of this.#e.values())t.logIndex=0}clear(){this.restart(this.open),this.nextPage=
"",this.#e.clear(),this.counts=void 0,this.#i=!0,this.changed()}async list(e){let t=this.#t,i=this.nextPage;if(i===void 0)
return;this.nextPage=void 0;let r={list_cursors:{timeline:this.timeline,page_size:1e3,page_token:i}},{list_cursors:n,problem:o}=await e(
r).catch(()=>({}));if(t!==this.#t)return;let a=d=>{this.nextPage=d,this.list(e)};for(let d of n?.cursors??[])this.take(d);
n?a(n.next_page_token||void 0):I(o)&&(this.#s=setTimeout(a,o?.retry_after_millis??1e3,i))}};var lr=class{constructor(e){this.changed=e}#e=new Map;#t=new Map;#i=new Set;#s=!1;find(e=""){return this.#e.get(e)}of(e){
return this.#e.has(e)||this.#e.set(e,new dr(e,()=>this.changed(e))),this.#e.get(e)}opening(e){return this.find(this.#t.get(
e))}needsWatch(e){return!this.#s||this.#i.has(e)}reset(e){this.#s=e,this.#t.clear(),this.#i.clear();for(let t of this.#e.
values())t.restart(!1)}clear(e){for(let[t,i]of this.#e)(!e||t===e)&&i.clear()}keep(e){for(let[t,i]of this.#e)i.open||e.includes(
t)||(i.restart(!1),this.#e.delete(t))}sent({id:e,open:t,subscribe:i,unsubscribe:r}){for(let n of t?.close??[])this.#r(n);
r&&this.#r(r);for(let{timeline:n="",background:o}of i?.timelines??[])this.#r(n),o||this.#i.add(n);if(t){let n=t.follow.timeline;
this.#i.delete(n),this.#t.set(e,n),this.of(n).restart(!0)}return!!(t??i??r)}received({id:e,opened:t,ended:i}){let r=this.#t.
get(e)??i?.metadata?.timeline;return r?(this.#t.delete(e),t?t.next_page_token&&this.find(r)?.open&&(this.of(r).nextPage=
t.next_page_token):this.#r(r),!0):!1}#r(e){this.#i.delete(e),this.find(e)?.open&&this.of(e).restart(!1)}};var Bc=64,Wc=262144,Hc=8e3,Qa=(s,e,t)=>`${s}
${e}
${D(t)}`,cr=class{constructor(e){this.changed=e}#e=new Map;take(e){switch(e.kind){case"history_changed":return this.forget(
"");case"diverged":case"deleted":case"left":return this.forget(`${e.timeline}
`);case"revised":return this.forget(`${e.timeline}
${u(e.new)}
`);case"news":e.frame.signal?.type==="tidemark.stream"&&this.#i(e.frame.signal)}}over({timeline:e,messages:t,blocked:i}){
let r;for(let n of t){let o=this.#e.get(Qa(e.id,u(n),n.sender));!o?.timer||n.revision||i?.includes(u(n))||(r??={},r[u(n)]=
Ge({payload:ke(o.text)}).replace(/\uFFFD$/,""))}return r}forget(e){for(let t of this.#e.keys())t.startsWith(e)&&this.#t(
t)}#t(e){clearTimeout(this.#e.get(e)?.timer),this.#e.delete(e),this.changed(e.split(`
`)[0])}#i(e){let t=js(e),i=/^(\d+) (\d+) /.exec(String.fromCharCode(...t.subarray(0,32))),r=e.timelines?.[0];if(!i||!r)return;
let n=Qa(r,Number(i[1]),e.sender),o=this.#e.get(n),a=t.subarray(i[0].length),d=Number(i[2]),l=d+a.length,c=o&&(o.timer||
d>0)?o.text:new Uint8Array;if(d>c.length||l===0||l>Wc)return;let m={text:new Uint8Array(Math.max(l,c.length))};m.text.set(
a,d),m.text.set(c),m.timer=setTimeout(()=>{m.timer=void 0,this.changed(r)},Hc),clearTimeout(o?.timer),this.#e.delete(n),
this.#e.set(n,m),this.changed(r),this.#e.size>Bc&&this.#t(this.#e.keys().next().value)}};var $c=1024,Ya=32,ur=s=>/^(presence|typing|receipts|shown)$/.test(s.of),Gc=JSON.stringify({presence:[],receipts:[]}),gi=class{constructor(e,t){
this.user=e;this.source=t;this.shown=new pi("the screen",Ya,"conversations");this.#e=new pi("presence",$c,"users");this.#t=
new pi("receipts",Ya,"timelines");this.#i=new Set;this.#s=new Set;this.#r=new Map;this.#n=new Ys(e=>this.#p(t=>t.of==="t\
yping"&&t.timeline===e));this.#o=new lr(e=>this.#p(t=>t.of==="receipts"&&t.timeline===e));this.#a=new cr(e=>this.source.
overlayChanged?.(e));this.#l=!1}#e;#t;#i;#s;#r;#n;#o;#a;#d;#l;observe(e,t){let i={query:e,observer:t},r=e.of==="presence"?
[]:[e.timeline];return this.#c(i,e.of==="presence"?e.users:[],e.of==="receipts"?r:[],r),this.#s.add(i),this.#h(i),()=>{this.#s.
delete(i)&&this.#c(i,[],[],[])}}watch(e,[t,i]){let r=new Set(this.#e.of(e));return this.#c(e,t,i,[]),i.length>0?this.#i.
add(e):this.#i.delete(e),this.#g(t.filter(n=>!r.has(n))).map(([n,o])=>({user:n,devices:o}))}connected(e){this.#d={wish:Gc,
watched:[]},this.#o.reset(e),this.#f()}disconnected(){this.#d=void 0,this.#o.reset(!1),this.#n.clear(),this.#a.forget(""),
this.#r.clear(),this.#p(e=>e.of==="presence")}watching({presence:e,receipts:t=[]}){let i=new Set(e??this.#r.keys());for(let r of this.#r.
keys())i.has(r)||this.#r.delete(r);this.#d&&(this.#d.watched=t);for(let r of t)this.#o.find(r)?.counts&&this.#m({timeline:r});
this.#f()}sent(e){this.#d&&this.#o.sent(e)&&this.#f()}received(e){let t=e.opened&&!e.opened.receipt_counts?this.#o.opening(
e.id):void 0;t?.counts&&this.#m({timeline:t.timeline}),this.#o.received(e)&&this.#f();let i=e.opened?.receipt_counts?.timeline;
if(i&&this.#d?.watched.includes(i)&&(this.#o.of(i).nextPage=""),!e.presence)return;let{user:r="",devices:n=0}=e.presence;
this.#r.set(r,n),this.#p(o=>o.of==="presence"&&o.users.includes(r))}take(e){if(this.#d&&this.#a.take(e),e.kind==="arrive\
d"&&!e.new.silent&&this.#n.stop(e.timeline,D(e.new.sender)),(e.kind==="history_changed"||e.kind==="diverged"||e.kind==="\
deleted")&&(this.#o.clear("timeline"in e?e.timeline:void 0),this.#f()),e.kind!=="news"||!this.#d)return;let{receipt:t,signal:i,
receipt_counts:r}=e.frame;r&&!this.#d.watched.includes(r.timeline)&&this.#m(r),t&&this.#u(t);let n=D(i?.sender);if(!(!i||
!n||n===this.user))for(let o of i.timelines??[])i.type===ko&&this.#n.start(o,n),i.type===xo&&this.#n.stop(o,n)}overlaid(e){
let t=this.#a.over(e),i=this.#o.find(e.timeline.id)?.readBy(e.messages);return{...e,...t&&{streamed:t},...i&&{readBy:i}}}end(){
this.#s.clear(),this.disconnected()}#u(e){let t=this.#o.find(e.timeline);t?.counts&&D(e.reader)!==this.user&&this.#m({timeline:e.
timeline}),t?.take(e)}#m(e){this.#o.find(e.timeline)?.count(e),this.source.overlayChanged?.(e.timeline),this.#f()}#c(e,t,i,r){
let n=[[this.#e,t],[this.#t,i],[this.shown,r]],o=this.shown.all.size;for(let[a,d]of n)a.check(e,d);for(let[a,d]of n)a.set(
e,d);this.shown.all.size!==o&&this.source.shownChanged(),this.#f()}#f(){this.#l||queueMicrotask(()=>this.#y()),this.#l=!0}#y(){
this.#l=!1;let e=[...this.#s].flatMap(o=>this.#t.of(o));this.#o.keep(e);let t=this.#d;if(!t)return;let i=[...this.#i].flatMap(
o=>this.#t.of(o)),r=[...this.#t.all].filter(o=>i.includes(o)||this.#o.needsWatch(o)),n={presence:[...this.#e.all].sort(),
receipts:r.sort()};t.wish!==JSON.stringify(n)&&this.source.watch(n),t.wish=JSON.stringify(n),t.watched=t.watched.filter(
o=>r.includes(o));for(let o of e){let a=this.#o.of(o);(a.open||t.watched.includes(o))&&a.list(this.source.call)}}#g(e){return e.
filter(t=>this.#r.has(t)).map(t=>[t,this.#r.get(t)])}#p(e){for(let t of this.#s)!t.due&&e(t.query)&&this.#h(t)}#h(e){e.due=
!0,queueMicrotask(()=>{if(e.due=!1,!this.#s.has(e))return;let t=this.#b(e.query),i=e.told;e.told=JSON.stringify([t]),e.told!==
i&&e.observer(t)})}#b(e){return e.of==="presence"?Object.fromEntries(this.#g(e.users)):e.of==="typing"?this.#n.of(e.timeline):
e.of==="receipts"?this.#o.of(e.timeline).byUser():void 0}};var bi=class{constructor(){this.beneath=new Map;this.#e=new Map}#e;follow(e,t,i){let r=this.#e.get(t)??new Map;i===k.Background?
r.delete(e):r.set(e,i),r.size>0?this.#e.set(t,r):this.#e.delete(t);let n=Math.max(k.Background,...r.values());return this.
beneath.has(t)?(this.beneath.set(t,n),[t,k.OnScreen]):[t,n]}leave(e){let t=[...this.#e].filter(([,i])=>i.has(e));for(let[
i,r]of t)r.size===1&&this.forget(i);return t.filter(([i])=>this.#e.has(i)).map(([i])=>this.follow(e,i,k.Background))}forget(e){
this.#e.delete(e)}*review(e,t,i){for(let[r,n]of this.beneath)e.has(r)||(this.beneath.delete(r),n!==k.OnScreen&&t(r)===k.
OnScreen&&(yield[r,n]));for(let r of e){let n=t(r),o=this.beneath.has(r);(n===void 0?o||!i:o&&n===k.OnScreen)||(this.beneath.
set(r,n??k.Background),yield[r,k.OnScreen])}}};var Oo="v",hr=class{constructor(e,t){this.disk=e;this.follow=t;this.priorities=new bi;this.#e="{}"}#e;async load(){let[e={}]=await oe(
this.disk,Oo,Oo);this.#e=JSON.stringify(e),this.priorities.beneath=new Map(Object.entries(e))}async apply(e){for(let t of e)
this.#t(),await this.follow(...t);this.#t(),this.disk.riders.size>0&&await this.disk.commit({deletes:[],puts:new Map})}#t(){
let e=JSON.stringify(Object.fromEntries(this.priorities.beneath));e!==this.#e&&this.disk.riders.set(Oo,e),this.#e=e}};function ns(s,e){let t=u(s.revision);for(let i of e){let r=i.timeline===s.timeline&&i.target===u(s),n=i.seqId>0&&i.seqId<=
t;if(!r||n||i.reason||i.adrift||s.revision?.redacted)continue;let o=i.kind==="recall",a={revision:String(h(s.revision?.revision)+
1),redacted:o};s={...ae(s,o?{}:i),revision:a}}return s}function Xa(s,e,t){let i=s.newest&&ns(s.newest,e);for(let r of e){
if(!Bs(r)||nt(s,r)||r.seqId>0&&r.seqId<=u(s.newest))continue;let n=r.clientTime||void 0;i=ae({timeline:s.id,message_id:r.
id,sender:r.sender??t,client_time:n},r)}return i===s.newest?s:{...s,pendingNewest:i}}function mr(s,e,t){let i=new Map(e.map(r=>[r.timeline,[]]));for(let r of e)i.get(r.timeline).push(r);return s.flatMap(r=>{
let n=i.get(r.id)??[],o=r.listed||r.left||r.role||r.announced>0||n.length>0,a=r.hidden&&!n.some(d=>Bs(d)||La(d));return!o||
a||r.id==="settings/"+D(t)?[]:Xa(r,n,t)})}var Vc=s=>s.unread>0||s.markedUnread&&!s.hidden;function Wt(s){let e=s.filter(
n=>n.listed&&Vc(n)&&Fs(n.id)),t=e.filter(n=>!n.muted),i=n=>n.reduce((o,a)=>o+a.unread,0),r={unread:i(e),badge:i(t),unreadDialogs:e.
length,badgeDialogs:t.length};for(let{unreadMentions:n,muted:o}of e)n&&(r.mentions=(r.mentions??0)+n,o&&(r.mutedMentions=
(r.mutedMentions??0)+n));return r}var fr=class{constructor(e){this.subject=e}#e=new Set;add(e,t){let i={query:e,observer:t,due:!1};return this.#e.add(i),this.#t(
i),()=>{this.#e.delete(i)}}take({events:e,changed:t,blocksChanged:i}){let r=e.flatMap(n=>"operation"in n?[n.timeline]:[]);
this.notify(n=>i&&(n.of==="window"||n.of==="blocks")?!0:n.of==="window"?t.includes(n.timeline)||r.includes(n.timeline):n.
of==="timelines"?t.length>0||r.length>0&&!("totals"in n):n.of==="outbox"&&r.length>0)}notify(e){for(let t of this.#e)e(t.
query)&&this.#t(t)}#t(e){if(e.due)return;e.due=!0;let t=i=>queueMicrotask(()=>this.#e.has(e)&&e.observer(i()));if(e.query.
of==="status")return t(()=>(e.due=!1,this.subject.status()));this.subject.look(async i=>{e.due=!1;let r=this.#e.has(e)&&
await this.#i(i,e.query);t(()=>r)}).catch(()=>e.due=!1)}async#i(e,t){if(t.of==="outbox")return e.outbox().map(Z);if(t.of===
"blocks")return e.blocks();if("totals"in t)return Wt(e.timelines());if(t.of!=="window"){let a=e.timelines().filter(d=>!e.
isFeed(d.id)).map(Za);return mr(a,e.outbox().map(Z),this.subject.reader)}let{timeline:i,messages:r,pending:n,...o}=await this.
subject.view(t.timeline,t);return{...o,timeline:Za(i),messages:r.map(Z),pending:n.map(Z)}}};function Za(s){let e=s.newest&&
Z(s.newest);return e===s.newest?s:{...s,newest:e}}var pr=class{#e=[];send(e,t,i){let r=this.#e.length>0;for(let n of t)this.#e.push([e,n]);r||(t.some(n=>n.open)?i.then(()=>this.
flush()):this.flush())}flush(){for(let[e,t]of this.#e.splice(0))e.send(t)}};var zc=3e4,ed="UNAVAILABLE";function td(s,{timeoutMillis:e,signal:t}){let i=e??zc,r=[];return new Promise((n,o)=>{let a=()=>o(
new _("CANCELLED","the sync was aborted"));if(t?.aborted)return a();let d="",c=setTimeout(()=>o(new _("DEADLINE_EXCEEDED",
`the sync took over ${i} ms${d}`)),Math.min(i,2**31-1));t?.addEventListener("abort",a),r.push(()=>clearTimeout(c),()=>t?.
removeEventListener("abort",a)),r.push(s.observe({of:"status"},({error:v})=>d=v?": "+v.message:""));let m=()=>r.push(s.observe(
{of:"synced"},n,g)),g=v=>{if(v.reason!==ed)return o(v);d=": "+v.message;let x=setTimeout(m,1e3);r.push(()=>clearTimeout(
x))};m()}).finally(()=>r.forEach(n=>n()))}async function So(s,e,t){if(e.length===0)return[];let i=await t({list_cursors:{
reader:s,timelines:e}}).catch(()=>({}));if(i.problem&&I(i.problem))throw new _(ed,Ls(i.problem).message);if(i.problem&&e.
length>1){let a=[e.slice(0,e.length>>1),e.slice(e.length>>1)];return(await Promise.all(a.map(d=>So(s,d,t)))).flat()}let{
cursors:r=[],failed:n=[]}=i.list_cursors??{},o=n.filter(({error:a})=>a?.reason==="TIMELINE_NOT_FOUND");return[...r,...o].
map(a=>({head:{timeline:a.timeline,seq_id:a.last_seq_id}}))}var gr=class{#e=new Set;add(e){return this.#e.add(e),()=>{this.#e.
delete(e)}}get waiting(){return this.#e.size>0}review({phase:e,error:t},i){let r=e!=="online"&&e!=="connecting";for(let n of this.#e)
e==="online"&&n.connected?.(),!(!r&&!(i&&n.begun))&&(this.#e.delete(n),r?n.reject(t?new _(t.reason,t.message):ie()):n.resolve())}};var Kc=1e3,id=3e4,br=class{constructor(e){this.store=e;this.riders=new Map;this.#e=new ts;this.#t=[];this.#i=0;this.#s=0}#e;#t;#i;#s;get pause(){
return this.#i}async scan(e,t){let i=await this.store.scan(e,t);if(!this.readOnly)return i;let r=i.filter(([n])=>!this.#t.
some(([o,a])=>o<=n&&n<=a));return[...new Map([...r,...await this.#e.scan(e,t)])].sort(([n],[o])=>n<o?-1:1)}async commit(e){
return this.riders.forEach((t,i)=>e.puts.set(i,t)),this.riders.clear(),this.readOnly?(this.#t=this.#t.concat(e.deletes),
this.#e.commit(e)):this.#r(e)}async probe(){return this.#r({deletes:[],puts:new Map(await this.store.scan(Ae,Ae))})}retry(){
this.readOnly=void 0,this.#e=new ts,this.#t=[]}async#r(e){try{await this.store.commit(e)}catch(t){let i=K(t,"STORE");throw i.
reason!=="STORE"||(this.readOnly=new _("READ_ONLY","the local store cannot be written: "+i.message,{cause:t}),this.#i=Date.
now()-this.#s>2*id?Kc:Math.min(2*this.#i,id),this.#s=Date.now()),i}}};var sd=1e3,Jc=100;function os(s,e){let t=new Set(s);for(let{user:i,blocked:r}of e)r?t.add(i):t.delete(i);return t}var vr=class{constructor(e,t){
this.ledger=e;this.link=t}#e={users:[],version:0,history:"",unsent:[],own:[]};#t=!1;#i=[];async load(){let[e=this.#e]=await oe(
this.ledger.store,$s,$s);if(![e.users,e.unsent,e.own].every(Array.isArray))throw xt("the blocks lack a field");this.#e=e,
this.ledger.blocked=os(e.users,e.unsent),this.#i=e.unsent.map(t=>t.user)}hasFound(){return this.#i.length>0}#s(e){this.ledger.
emit({kind:"refused",timeline:this.ledger.settings,reason:e})}dropFound(e){this.hasFound()&&this.#s(e),this.#r(this.#i),
this.#n()}#r(e){let t=i=>!e.includes(i);this.#e.unsent=this.#e.unsent.filter(i=>t(i.user)),this.#e.attempted&&=this.#e.attempted.
filter(t),this.#i=this.#i.filter(t)}hasUnsent(){return this.#e.unsent.length>0}users(){return[...this.ledger.blocked].sort(
H)}has(e){return this.ledger.blocked.has(D(e))}check(e,t){es(e),y(e!==this.ledger.config.user,"user","must be another us\
er");let i=!t||this.has(e)||this.ledger.blocked.size<sd;y(i,"user",`cannot be blocked: the limit is ${sd} users`)}set(e,t){
this.#r([e]),this.#e.unsent.push({user:e,blocked:t}),this.#n()}#n(){let e=this.ledger.blocked,t=os(this.#e.users,this.#e.
unsent);if(this.ledger.blocked=t,this.ledger.batch.puts.set($s,JSON.stringify(this.#e)),e.size===t.size&&[...e].every(n=>t.
has(n)))return;this.ledger.out.blocksChanged=!0;let i=[...e].some(n=>!this.has(n)),r=this.link.up&&!this.link.hasState&&
!this.hasUnsent()?"stale":"uncounted";for(let n of this.ledger.timelines.values())n.unreadMentions||i&&n.unread>0?this.ledger.
change(n.id)[r]=!0:this.has(n.newest?.sender)!==!!n.newestBlocked&&this.ledger.change(n.id)}isOutdated(){let{users:e,version:t,
history:i}=this.#e,{blocksVersion:r}=this.link,n=(e.length>0||t>0)&&i!==this.ledger.account.history;return this.link.hasTerms()&&
r!==void 0&&(r!==t||n)}request(e){!this.link.hasTerms()||this.link.busy.has("blocks")||(this.isOutdated()?this.list("blo\
cks"):e&&!this.link.awaitsSync()&&this.hasUnsent()&&this.#d())}list(e,t){let{history:i}=this.ledger.account,r=this.link.
blocksVersion;this.link.ask(e,{list_blocks:{user:this.ledger.config.user}},({list_blocks:n,problem:o})=>(!n&&I(o)?this.link.
pause(o):i===this.ledger.account.history&&(this.link.blocksVersion===r&&(this.link.blocksVersion=void 0),n&&this.#o(n.users??
[],h(n.version),i)),t?.()))}#o(e,t,i){this.#a(e,t);let{own:r,unsent:n}=this.#e;for(let o of i===this.#e.history?[]:r)!e.
includes(o)&&!n.some(a=>a.user===o)&&n.push({user:o,blocked:!0});this.#e={users:e,version:t,history:i,unsent:n,own:r.filter(
o=>e.includes(o))},this.#n()}#a(e,t){let i=this.#e;if(!i.attempted||t<=Math.max(i.version,i.applied??0))return;let r=n=>i.
users.includes(n)!==e.includes(n);if(!([...i.users,...e].some(r)&&!i.attempted.some(r))){for(let n of i.unsent)i.attempted.
includes(n.user)&&(n.blocked===e.includes(n.user)?i.own=[...os(i.own,[n])].sort(H):this.#s(ze));this.#r(i.attempted)}}#d(){
let e=(d,l)=>d.filter(c=>c.blocked===l),{unsent:t}=this.#e,{history:i}=this.ledger.account,r=[...e(t,!1),...e(t,!0)].slice(
0,this.#t?1:Jc),[n,o]=[!0,!1].map(d=>e(r,d).map(l=>l.user)),a={user:this.ledger.config.user,block:n,unblock:o};this.#e.attempted=
r.map(d=>d.user),this.#n(),this.link.ask("blocks",{update_blocks:a},({update_blocks:d,problem:l})=>{if(this.link.doubtOutcome(
l),Ut(l)||(this.#e.attempted=void 0),this.#n(),!d&&I(l))return this.link.pauseOutbox(l);let c=this.#e;if(d){c.applied=h(
d.applied_index),c.users.length===0&&(c.history=i),c.users=[...os(c.users,r)],c.own=[...os(c.own,r)].sort(H);let m=r.some(
g=>!g.blocked);for(let g of this.ledger.timelines.values())this.ledger.isSynced(g)||(g.unreadMentions||m&&g.unread>0)&&(this.
ledger.change(g.id).uncounted=!0)}else if(r.length>1){this.#t=!0;return}else this.#s(l?.title??"");c.unsent=c.unsent.filter(
m=>!r.some(({user:g,blocked:v})=>g===m.user&&v===m.blocked)),this.#t&&=c.unsent.length>0,this.#n()})}};function U(s,e){let t=Object.entries(s??{}).filter(([i,r])=>r!==void 0&&!e?.(i,r));return t.length>0?Object.fromEntries(
t):void 0}var as={"named-mentions":"NOTIFICATION_LEVEL_NAMED_MENTIONS",nothing:"NOTIFICATION_LEVEL_NOTHING"},vi={muted:void 0,
mutedUntilMillis:void 0,notificationLevel:void 0},Po=(s,e)=>s.muted===e.muted&&s.mutedUntilMillis===e.mutedUntilMillis&&
s.notificationLevel===e.notificationLevel;function Ht(s,e){let t=typeof e.muted=="boolean"?e:s;return U({...s,muted:t?.muted,
mutedUntilMillis:t?.mutedUntilMillis||void 0,notificationLevel:t?.notificationLevel&&as[t.notificationLevel]&&t.notificationLevel,
pinned:e.pinned??s?.pinned,markedUnread:e.markedUnread??s?.markedUnread,attributes:U({...s?.attributes,...e.attributes})})}
function yi(s,e){let t={...s,attributes:U(s?.attributes,(i,r)=>e.attributes?.[i]===r)};return Po(t,e)&&Object.assign(t,vi),
t.pinned===e.pinned&&(t.pinned=void 0),t.markedUnread===e.markedUnread&&(t.markedUnread=void 0),U(t)}function fe(s={},e){
if(!e)return s;let t=Ht(s,e),i=e.muted===void 0?s.timed:void 0;return U({...t,timed:i,attributes:U(t?.attributes,r=>e.attributes?.[r]===
"")})??{}}function yr(s={},e){let t=fe(s,e);return["muted","mutedUntilMillis","notificationLevel","pinned","markedUnread"].
some(r=>(s[r]||0)!==(t[r]||0))||Object.keys(e.attributes??{}).some(r=>s.attributes?.[r]!==t.attributes?.[r])}var wi=({payload:s})=>({
muted:s===ke("true")});var ds=s=>s.forward?s.first:s.last,ge=(s=[],e)=>({summaries:s,replies:s,tags:new Set(e)}),ki=s=>s.summaries.length+s.tags.
size>0,ls=()=>({pages:[],unrevised:[],fresh:ge(),asking:ge(),wished:ge(),countAt:0,reacted:0,sentMarks:new Map,replied:[],
void:[],postponed:[],retryAt:0,toldTo:0,owedTo:0});function cs(s,e=0){let t=ee(s,{}),i=M(t.gaps,f(e+1));s.selections=s.quietReactions&&
!ri(s)&&i.length>0?[{...t,gaps:i}]:void 0,s.views=ls()}function at({views:s},e=f(1)){for(let t of[s.fresh,s.asking])t.summaries=
M(t.summaries,e)}function ee(s,e){let{tag:t="",withoutReplies:i=!1}=e;return s.selections?.find(r=>qt(r,e))??{tag:t,withoutReplies:i,
gaps:[],fetchedMillis:0}}var wr=(s,e)=>w(ee(s,{}).gaps,e)??(s.threads&&w(ee(s,{withoutReplies:!0}).gaps,e));function Le(s,e){
s.selections&&=s.selections.map(t=>({...t,gaps:e(t)}))}function kr({views:s},e){for(let t of se(e))for(let i of[s.fresh,
s.asking])i.summaries=M(i.summaries,R(st(e))),i.tags.delete(t)}function _t({views:s}){for(let e of[s.fresh,s.asking])e.replies=
[],e.tags.clear()}function xi({views:s}){s.fresh=ge(),s.asking=ge()}var Ti=(s,e)=>s.unsentTags?.find(t=>t.tag===e)?.read??
0;function us(s,e){s.unsentTags=s.unsentTags?.some(e)?s.unsentTags.filter(e):void 0}var _i=s=>s.threads?Math.max(s.threads.
read,s.unsentRead??0):0,$t=(s,e)=>s.unsentFollows?.find(t=>t.root===e)?.following;function Gt(s,e){s.unsentFollows=s.unsentFollows?.
some(e)?s.unsentFollows.filter(e):void 0}var rd=({follows:s})=>e=>!s?.some(({root:t,following:i})=>t===e.root&&i===e.following),xr=s=>U({settings:s.unsent,follows:s.
unsentFollows,unreadFrom:s.rewound?s.read+1:void 0});function Mi(s,e){for(let t of["attempted","found"]){let{settings:i,
follows:r=[],unreadFrom:n}=s[t]??{},o=r.filter(rd(e));s[t]=U({settings:yi(i,e.settings??{}),follows:o.length>0?o:void 0,
unreadFrom:e.unreadFrom?void 0:n})}}function Tr(s,e,t){let{unsent:i={},unsentFollows:r}=s;return s.unsent=yi(i,e.settings??
{}),Gt(s,rd(e)),!e.unreadFrom||!s.rewound?yr(fe(t,s.unsent),i)||s.unsentFollows?.length!==r?.length:(s.rewound=void 0,s.
stale=!0,!0)}function _r(s,e,t,i){let r=!e.dialog?.exists&&!!yi(t.settings,{markedUnread:!1});(Tr(s.change(e.id),t,e.dialog)||
r)&&Oi(s,e.id,i)}function Oi(s,e,t){s.emit({kind:"refused",timeline:e,reason:t})}var Si=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let i=atob(e??"");for(let r=0;r<t;r++)this.#e.push(i.charCodeAt(r)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=X(e);return this.u32(t.length).raw(t)}async hash(e){return ke((await ei(new Uint8Array(this.#e))).
subarray(0,e))}},Pi=s=>new Si(`tidemark timeline 1
`).raw(X(s)).hash(16),Ri=s=>new Si("").raw(X(s)).hash(18);async function dt(s){if(s.revision)return s.revision.original_content_hash??
"";if(s.withheld)return s.withheld.content_hash??"";let e=Object.entries(s.attributes??{}).sort(([i],[r])=>H(i,r)),t=new Si(
`tidemark content 1
`).text(s.sender).text(s.type).u32(e.length);for(let[i,r]of e)t.text(i).text(r);return s.client_time?t.raw([1]).u64(Lt(s.
client_time)):t.raw([0]),t.raw(await ei(ho(s.payload))).hash(32)}async function Qc(s,e){let{source:t,revises:i}=e;if(!t&&
i?.compacted)return e.digest??"";let r=new Si(`tidemark ${t?"reference":i?"revision":"message"} 1
`);return r.fixed(s,16).u64(e.seq_id).u64(e.server_time?Lt(e.server_time):1n<<63n).text(e.message_id),t?r.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):i?r.text(e.sender).u64(i.seq_id).u64(i.revision).fixed(i.content_hash,32):r.fixed(await dt(
e),32).raw([0]),r.hash(16)}async function Vt(s,e){let t=await Qc(s,e).catch(()=>"");return!!t&&t===e.digest}var Mt=s=>C(s.expires_at),Ci=(s,e)=>s&&e?Math.min(s,e):s||e||void 0,be=s=>!!s?.revision?.expired;async function Mr(s){let{
revision:e="0",seq_id:t="0"}=s.revision??{};return{...ae(s,{}),revision:{revision:e,seq_id:t,redacted:!0,expired:!0,original_content_hash:await dt(
s)}}}var Di=s=>be(s)&&!s.revision.time,hs=(s,{expires_at:e,thread_seq_id:t})=>({...s,...e&&{expires_at:e},...h(t)>0&&{thread_seq_id:t}});var Yc=160,Xc=1024,Co=(s,e)=>Math.floor(s[e].first/Xc),nd=(s,e)=>Vs(s,Co(e.intervals,0))+e.list,Ro=s=>[Vs(s,0),Vs(s,Number.
MAX_SAFE_INTEGER)],Zc=(s,e=[])=>s.length===e.length&&s.every((t,i)=>t.first===e[i].first&&t.last===e[i].last);function od(s,e){
s.intervals=e("stored",s.intervals),s.unsummed&&=e("unsummed",s.unsummed),s.selections&&=s.selections.map(t=>t.tag?t:{...t,
gaps:e(t.withoutReplies?"main":"gaps",t.gaps)})}var Or=class{#e=new Map;async read(e,t){let i=await oe(e,...Ro(t.id));this.#e.
set(t.id,new Map(i.map(r=>[nd(t.id,r),r]))),od(t,(r,n)=>i.flatMap(o=>o.list===r?o.intervals:[]).concat(n)),delete t.shelved}write(e,t){
let i={...t,newest:void 0},r=new Map;od(i,(o,a)=>{let d=0;for(let l=1;l<a.length&&a.length>Yc;l++){if(Co(a,l)===Co(a,d))
continue;let c={list:o,intervals:a.slice(d,l)};r.set(nd(t.id,c),c),d=l}return a.slice(d)});let n=this.#e.get(t.id);for(let o of n?.
keys()??[])r.has(o)||e.deletes.push([o,o]);if(this.#e.delete(t.id),r.size===0)return i;n||e.deletes.push(Ro(t.id));for(let[
o,a]of r)Zc(a.intervals,n?.get(o)?.intervals)||e.puts.set(o,JSON.stringify(a));return this.#e.set(t.id,r),{...i,shelved:!0}}forget(e,t){
this.#e.delete(t)&&e.deletes.push(Ro(t))}};var Ot={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},ms={...Ot,subscribed:!1,probed:!1,hiddenAsked:!1,
unaccounted:!1,movedBack:!1,lowers:!1,heard:!1,withoutReactions:!1,unwatched:!1,getsCounts:!1,allowance:void 0};function Ai(s){
let e=new Map(s.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(t).turn===e.get(t).t.turn}var Ei="broadcas\
t",Xe=-1/0;function Li(s,e){return Object.assign(Te(s.id),s,{saved:e,wanted:[],uncounted:!1,overtaken:!1,unseen:!1,previewed:0,
turn:0,returned:!1,...ms,expiryDue:0,copiesFrom:0,withheld:{last:0,millis:0},views:ls(),brought:0,untold:[]})}var q=s=>s.
doubt!==T.NoDoubt||s.fromNow||!!s.joinedMillis;function te(s){s.doubt||=T.Suspected}function Ze(s,{first:e,last:t}){s.wanted=
O(s.wanted,f(Math.max(e,$(s)),Math.min(t,s.complete)))}function St(s){return s.wanted.length>0&&(s.wanted=s.intervals.reduce(
M,s.wanted)),s.wanted}var Ii=s=>s.intervals.length>0||!!s.newest;function Ie(s,e){e>s.complete&&(s.unreached=Math.max(s.
unreached??0,e))}function Pt(s){s.newest=void 0,s.unseen=!0,s.stale=!0}var lt=(s,e=0)=>ne(s)?e+ne(s):void 0;function Do(s){
s.markedUnread&&(s.unsent=Ht(s.unsent,{markedUnread:!1}))}var qe=s=>!s.unackable&&(s.read>s.readAcked||!!s.unsentRead||!!s.
rewound||!!s.cleared);function Sr(s){!s.mainOnly&&s.read>s.readAcked&&(s.unsentRead=s.read),s.mainOnly=!0}function Pr(s,e,t){
s.threads&&={...s.threads,latest:s.threads.latest.map(i=>i.root===e&&t>(i.read??0)?{...i,read:t}:i)}}var zt=s=>s.intervals.
at(-1)?.last??0,ct=s=>Math.max(s.complete,zt(s));function Ao(s,e){s.quietReactions&&(s.quietRun=s.quietRun?.last===e.first-
1?f(s.quietRun.first,e.last):e)}var Eo=({quietRun:s},e,t)=>!!s&&e<t&&s.first<=e+1&&t<=s.last;var dd=Te(""),ld=Object.keys(dd),ad=[...ld,...Ea],Lo=256,Cr=(s=[],e)=>s.filter(t=>t!==e),fs=(s,e)=>[...Cr(s,e),e].slice(
-Lo),Dr=256,Io=128,eu=1e4,Rr=class{constructor(e,t,i){this.config=e;this.store=t;this.account=i;this.stats={pulls:0,differences:0,
strangers:0};this.timelines=new Map;this.pending=new Set;this.changedSinceList=new Set;this.blocked=new Set;this.shelves=
new Or;this.setBack=0;this.now=0;this.touched=new Set;this.#e=new Map;this.settings="settings/"+e.user,this.inbox="inbox\
/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}#e;async load(){let e=new Map((await oe(this.store,"p","q")).map(
t=>[t.timeline,t]));for(let t of await oe(this.store,"t","u")){if(ld.some(i=>typeof t[i]!=typeof dd[i]))throw xt("a time\
line lacks a field");t.shelved&&await this.shelves.read(this.store,t),e.has(t.id)&&(t.newest=e.get(t.id)),this.timelines.
set(t.id,Li(t,t))}}isFeed(e){return e===this.inbox||!this.config.withoutPushes&&(e===Ei||e===this.deviceInbox)}isConversation(e){
return e.startsWith(this.config.conversations||"conv/")}withContent(){return[...this.timelines.values()].filter(e=>Ii(e)&&
this.isConversation(e.id))}mayHaveDialog(e){return Fs(e)&&!this.isFeed(e)}isSynced(e){return!!this.account.token&&!!e.dialog?.
exists}get reader(){return this.account.reader}hiddenReader(){return this.config.user+"#tidemark.hidden"}acknowledges(e){
return e!==Ei||!!this.config.withoutPushes}change(e=""){let t=this.timelines.get(e);if(t)return this.touched.add(t),this.
changedSinceList.add(e),t}async create(e,t){let i=Li(Te(e,t));return i.stale=e!==this.inbox,i.unseen=!0,t===0&&(i.digest=
await Pi(e)),this.timelines.set(e,i),this.touched.add(i),this.changedSinceList.add(e),i}begin(e){this.now=e,this.out={frames:[],
events:[],changed:[]},this.batch={deletes:[],puts:new Map}}save(e){let{saved:t}=e,i=ad.filter(n=>e[n]!==t?.[n]);if(i.length===
0)return;let r=ad.filter(n=>e[n]!==void 0);e.saved=Object.fromEntries(r.map(n=>[n,e[n]])),!i.reverse().every(n=>JSON.stringify(
e[n])===JSON.stringify(t?.[n]))&&this.batch.puts.set(Gs(e.id),JSON.stringify(this.shelves.write(this.batch,e.saved)))}writtenIn(e){
return[...this.#e.get(e.id)?.values()??[]]}async commit(){for(let[e,t]of this.#e)for(let[i,r]of t)this.batch.puts.set(Qe(
e,i),JSON.stringify(r));return this.touched.clear(),this.#e.clear(),this.batch.puts.size+this.batch.deletes.length>0&&await this.
store.commit(this.batch),this.out}storeAccount(){this.batch.puts.set(Ae,JSON.stringify(this.account))}deleteKey(e){this.
batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.
out.wake??e)}isDue(e){return this.now<e&&this.wakeAt(e),this.now>=e}async read(e,t){let i=this.#e.get(e.id),r=[],n;for(let o of Me(
e.intervals,t))for(let a=o.first;a<=o.last;a++){let d=i?.get(a)??(n??=await this.#t(e.id,a,t.last)).get(a);if(!d)throw xt(
`message ${a} of ${e.id} is missing`);r.push(d)}return r}async#t(e,t,i){let r=await oe(this.store,Qe(e,t),Qe(e,i));return new Map(
r.map(n=>[u(n),n]))}async get(e,t){return w(e.intervals,t)&&(await this.read(e,f(t,t)))[0]}async shown(e,t){return await this.
get(e,t)??(u(e.newest)===t?e.newest:void 0)}async put(e,t){if(this.#n(e,t))return;t=await this.lapsed(ui(t)),this.noteTimer(
e,t);let i=u(t);this.#e.has(e.id)||this.#e.set(e.id,new Map);let r=this.#i(t)?ae(t,{}):t;this.#e.get(e.id).set(i,r),this.#r(
e,r),r===t&&this.#s(t),w(e.views.void,i)&&(e.views.void=M(e.views.void,R(i))),e.intervals=O(e.intervals,f(i,i))}#i(e){return hi(
e)||this.refersToConversation(e)}isTimed(e){return!!e?.expires_at&&!be(e)&&!this.#i(e)}hasRunOut(e){return this.isTimed(
e)&&(!!e.withheld||this.hasPassed(Mt(e)))}async lapsed(e){return this.hasRunOut(e)?Mr(e):e}noteTimer(e,t){let[i,r]=[u(t),
Mt(t)],{blanks:n=[],timers:o=[]}=e;if(r&&i<e.complete&&!w(e.intervals,i)&&!t.revises&&!this.isFeed(e.id)&&(e.unsummed=O(
e.unsummed??[],R(i))),Di(t)){e.blanks=O(n,R(i)),e.blankMillis=Math.max(e.blankMillis??0,r);return}w(n,i)&&(e.blanks=M(n,
R(i)));let a=i-(i-1)%Io;!this.isTimed(t)||o.some(d=>d.first===a&&d.dueMillis<=r)||(e.timers=[...o.filter(d=>d.first!==a),
{first:a,dueMillis:r}])}clusterMillis(e=this.now){return e-this.setBack+(this.account.offsetMillis??0)}#s(e){let t=this.
timelines.get(e.source?.timeline??"");!t||e.source?.gone||(t.copiesFrom=Math.min(t.copiesFrom,u(e)),ne(t)&&this.change(t.
id))}mayPreview(e,t){return Ee(t)&&!be(t)&&!nt(e,t)&&!this.isFeed(e.id)}#r(e,t){let[i,r]=[u(t),u(e.newest)];e.hiddenAt&&
i>=Math.max(r,e.hiddenAt)&&i>(e.hiddenTo??0)&&Ee(t)&&(!L(t)||this.account.terms&&!e.threads)&&(e.revived=e.hiddenAt),!(i<
r||i>r&&!this.mayPreview(e,t))&&(i===r&&h(t.revision?.revision)<h(e.newest?.revision?.revision)||(r>0||i===e.complete)&&
(e.newest=t))}refersToConversation(e){return!!e.source&&this.isConversation(e.source.timeline??"")}dropSummaries(e,t){let[
i,r]=[kt(e.id,t.first),kt(e.id,t.last)];for(let n of this.batch.puts.keys())i<=n&&n<=r&&this.batch.puts.delete(n);this.batch.
deletes.push([i,r]),e.views.fresh.summaries=M(e.views.fresh.summaries,t)}drop(e,t){if(Me(e.intervals,t).length===0)return;
e.intervals=M(e.intervals,t),e.blanks&&=M(e.blanks,t),e.unsummed&&=M(e.unsummed,t),e.views.void=M(e.views.void,t),this.dropSummaries(
e,t),this.batch.deletes.push([Qe(e.id,t.first),Qe(e.id,t.last)]);let i=this.#e.get(e.id);i?.forEach((r,n)=>w(e.intervals,
n)||i.delete(n))}isWithheld(e){return!!e.withheld&&!e.expires_at&&!this.refersToConversation(e)}#n(e,t){if(!t.withheld||
this.refersToConversation(t))return!1;let i=e.withheld;if(e.wanted=M(e.wanted,f(u(t),u(t))),i.until=this.clusterMillis()+
eu,!this.isWithheld(t))return!1;if(t.source)return!0;let r=u(t.revises??t);return r>i.last&&Object.assign(i,{last:r,millis:C(
t.server_time)}),!t.revises}async*walk(e,t){let i=1;for(let r of e.intervals)for(let n=Math.max(t,r.first);n<=r.last;n+=
i,i=Math.min(2*i,Dr))yield*await this.read(e,f(n,Math.min(r.last,n+i-1)))}storePreview(e){u(e.newest)<e.floor&&(e.newest=
void 0),e.newest!==e.saved?.newest&&(e.newest?this.batch.puts.set(is(e.id),JSON.stringify(e.newest)):this.deleteKey(is(e.
id)))}async fitsBetween(e,t,i){let r=await this.get(e,u(t)-1),n=await this.get(e,u(t)+1);return r&&(i=r.digest),(!i||await Vt(
i,t))&&(!n||Vt(t.digest??"",n))}damaged(e,t){this.stats.differences++,this.emit({kind:"damaged",timeline:e.id,to:t}),te(
e)}known(e){let t=this.change(e);return!t&&e!==Ei&&this.stats.strangers++,t}isParticipation(e){return e.type==="tidemark\
.participation"&&e.timeline===this.inbox&&!e.source&&!e.sender}isMessage(e){return!e.revises&&!this.isParticipation(e)}hasPassed(e=1/0){
return e<=this.clusterMillis()}mutedBy({kind:e="append",timeline:t,type:i}){if(!(e!=="append"||t!==this.settings||!i?.startsWith(
"mute/")))return this.timelines.get(i.slice(5))}setToken(e){this.account.token!==e&&(this.account.token=e,this.storeAccount())}reachInbox(e){
this.account.inboxReached=e,this.storeAccount()}setQuit(e,t){!t&&!this.account.quit?.includes(e)||(this.account.quit=(t?
fs:Cr)(this.account.quit,e),this.storeAccount())}endRefusals(){let e=Object.keys(Ot);for(let t of this.timelines.values())
e.some(i=>t[i])&&Object.assign(this.change(t.id),Ot),t.audience?.tooMany&&(this.change(t.id).audience={...t.audience,tooMany:void 0})}};var cd=s=>_e(s)||!!s.adrift&&s.reason===J,Ar=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.blocks=i;this.outbox=
r;this.unsure=!1;this.#e=0;this.#t=""}#e;#t;load(){let{account:e,timelines:t}=this.ledger,i=this.blocks.hasFound()||this.
outbox.operations.some(cd);for(let n of t.values())n.found=xr(n),i||=!!n.found;let r=t.get(this.ledger.inbox);!r||r.fromNow||
r.doubt===T.Restored||(this.unsure=i,this.#e=Math.max(r.complete,e.inboxReached??0),this.#t=e.history)}adopt(){let{account:e,
config:t,reader:i}=this.ledger,r=`${t.user}#${t.device}`;if(i!==r)return this.#i(),this.unsure=!1,e.reader=r,e.former=fs(
e.former,i),this.ledger.storeAccount(),this.ledger.change("inbox/"+i.replace("#","/"))}ask(){if(!this.unsure||this.link.
busy.has("identify"))return;let e={reader:this.ledger.reader,timelines:[this.ledger.inbox]};this.link.ask("identify",{list_cursors:e},
({list_cursors:t,problem:i})=>{if(!t&&I(i))return this.link.pause(i);this.unsure=!1;let r=h(t?.cursors?.[0]?.delivered_seq_id);
r<=this.#e||Js(t?.history)!==this.#t||(this.#i(),this.ledger.reachInbox(r))})}#i(){for(let e of this.outbox.operations.filter(
t=>this.outbox.found.has(t))){if(e.sender??=this.ledger.reader,e.state==="sent"){this.outbox.storeOperation(e);continue}
e.maybe=!0,this.outbox.end(e,cd(e)?Ve:e.reason)}this.blocks.dropFound(Ve);for(let e of[...this.ledger.timelines.values()].
sort((t,i)=>H(t.id,i.id)))e.found&&_r(this.ledger,e,e.found,Ve)}};function qi(s,e){return Ee(e)&&!e.revision?.redacted&&!e.source?.gone&&D(e.sender)!==s.config.user}function ji(s,e){return po(
e,s.config.user)&&!s.blocked.has(D(e.sender))}var Kt={unread:0,unreadMentions:void 0,nextMention:void 0},Er={unread:0,unreadMentions:0,
latest:[],partial:!1};function je(s,e){s.mainLine?s.mainLine=U(e):Object.assign(s,e)}function qo(s,e,t,i){u(i)<=e.read||
!qi(s,i)||nt(e,i)||(t.unread++,ji(s,i)&&(t.unreadMentions=(t.unreadMentions??0)+1,t.nextMention??=u(i)))}function tu(s,e,{
revises:t,attributes:i}){return u(t)>e.read&&(!!e.unreadMentions||po({attributes:i},s.config.user))}function ud(s,e,t){let i=u(
t);if(!(i<=e.counted||s.isFeed(e.id))){if(i!==e.counted+1||t.revises?.redacted||tu(s,e,t)){e.uncounted=!0;return}e.mainLine&&=
{...e.mainLine},qo(s,e,e.mainLine??e,t),e.counted=i}}function hd(s,e,t){if(nt(e,t))return iu(s,e,t);if(u(t)>e.counted)return;
let[i,r]=[e.mainLine??e,{...Kt}];qo(s,e,r,t);let n=Math.max(0,i.unread-r.unread),o=Math.max(0,(i.unreadMentions??0)-(r.unreadMentions??
0))||void 0;je(e,{unread:n,unreadMentions:o,nextMention:o&&i.nextMention})}function iu(s,e,t){let i=e.threads,r=i.latest.
find(({root:a})=>a===L(t));if(!r?.unread||u(t)<r.firstUnread||u(t)>r.last||!qi(s,t))return;let n=Math.min(r.unreadMentions,
Number(ji(s,t))),o=a=>({...a,unread:Math.max(0,a.unread-1),unreadMentions:Math.max(0,a.unreadMentions-n)});e.threads={...o(
i),latest:i.latest.map(a=>a===r?o(r):a)},i.nextMention===u(t)&&(e.threads.nextMention=0)}async function ps(s,e,t){let i=Math.
max(e.read+1,$(e)),r=e.selections&&e.newest&&t===e.complete?Math.min(t,u(e.newest)):t;for(let a=i;a<=r;){let d=w(e.intervals,
a)??wr(e,a);if(!d)return[];a=d.last+1}let n={...Kt},o=!1;for(let a of await s.read(e,f(i,r))){let d=n.unread;qo(s,e,n,a),
o||=!!s.account.terms&&n.unread>d&&L(a)>0}return[n,o]}async function md(s,e){if(!e.uncounted||s.isFeed(e.id))return;let t=Math.
max(e.complete,e.counted),[i,r]=await ps(s,e,t);i?(e.threads?.unreadMentions&&i.nextMention!==e.mainLine?.nextMention&&(e.
threads={...e.threads,nextMention:0},e.stale=!0),(!r||e.rewound||i.unread<=(e.mainLine??e).unread+t-e.counted)&&je(e,i),
e.stale||=!!r,e.counted=t):e.stale=!0,e.uncounted=!1}var Oe=(s,e)=>!!s.config.maxBehind&&(s.isConversation(e.id)||e.id===s.inbox);function gs(s,e,t){return Oe(s,e)&&!q(e)&&t-
e.complete>s.config.maxBehind}function fd(s,e){return e.priority===k.Background||e.subscribed||e.probed||s.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Oe(s,e)}var su=100;function pd(s,e){let t=h(e.last_seq_id);return C(e.last_server_time)<s.joinedMillis?t:Math.max(0,t-su)}function Lr(s){
let e=String(s??"").replace("PARTICIPANT_ROLE_","").toLowerCase();return e&&e!=="unspecified"?e:void 0}var bs=(s="")=>/^\d{1,15}$/.
test(s)?h(s):0;function gd(s,{missed_seq_id:e,recalls:t}={}){Ie(s,bs(e)),t==="none"&&Ie(s,s.complete+1)}function jo(s,e=""){
let t={...s.attributes,[Xi]:e};s.attributes=U(t,i=>i===Xi&&!ne({attributes:t}))}var bd=100,vd=(s,e=[])=>e.map(t=>({timeline:s,root:h(t.root_seq_id),unread:h(t.unread),unreadMentions:h(t.unread_mentions),
nextMention:h(t.next_mention_seq_id),firstUnread:h(t.first_unread_seq_id),last:h(t.last_seq_id),activityMillis:C(t.active_at)})),
Ir=(s,e)=>s.reduce((t,i)=>t+i[e],0);function Uo(s,e){if(!e){s.threads=s.mainLine=void 0;return}Sr(s);let t=vd(s.id,e.latest),
i=h(e.count)>t.length,r=t.at(-1)?.last??0;for(let n of i&&s.threads?.latest||[])!n.read&&n.last<r&&n.firstUnread>h(e.read_seq_id)&&
t.length<bd&&!t.some(({root:a})=>a===n.root)&&t.push(n);s.uncounted||=!s.mainLine,s.mainLine??={unread:0},s.threads={read:h(
e.read_seq_id),unread:h(e.unread),unreadMentions:h(e.unread_mentions),nextMention:0,latest:t,partial:i}}function Fo(s,e,t){
Gt(s,i=>i.root!==e),s.unsentFollows=[...s.unsentFollows??[],{root:e,following:t}],Mi(s,{follows:[{root:e,following:t}]})}
var qr=class{constructor(e,t,i,r){this.ledger=e;this.index=t;this.link=i;this.outbox=r}async settleThreads(e){let{threads:t}=e,
{mainLine:i}=e;if(e.collapsedThreads=!!t||void 0,!t||!i||e.left){e.unreadReplies=e.unreadThreads=void 0;return}let r=Math.
max(_i(e),$(e)-1),n=[];for(let{read:l=0,...c}of t.latest){if(c.nextMention&&c.nextMention===i.nextMention){let[g]=await ps(
this.ledger,e,e.counted);e.mainLine=i={...i,nextMention:g?.nextMention||c.nextMention}}let m=await this.#e(e,c,Math.max(
r,l,Ti(e,me(c.root))));m?.unread&&$t(e,c.root)!==!1&&n.push(m)}let o=l=>{let c=r<(t.latest.at(-1)?.last??0)?t[l]-Ir(t.latest,
l):0;return Math.max(0,Ir(n,l)+c)},[a,d]=[o("unread"),o("unreadMentions")];if(e.unreadReplies=a||void 0,e.unread=i.unread+
a,e.unreadMentions=(i.unreadMentions??0)+d||void 0,e.nextMention=i.nextMention,d>0){let l=Math.min(...n.filter(m=>m.unreadMentions).
map(m=>m.nextMention),e.announced),c=d===t.unreadMentions&&t.nextMention;e.nextMention=c||Math.min(l,i.nextMention??l)}JSON.
stringify(n)!==JSON.stringify(e.unreadThreads)&&(e.unreadThreads=n)}async#e(e,t,i){if(i>=t.last)return;let r=f(Math.max(
i+1,t.firstUnread),t.last);if(i<t.firstUnread&&Me(e.blanks??[],r).length===0)return t;let n={tag:me(t.root)},o=await this.
index.readBack(e,n,r,1/0,1/0);if(o.next>=r.first)return t;let a=o.messages.filter(l=>qi(this.ledger,l)),d=a.filter(l=>ji(
this.ledger,l));return{...t,unread:a.length,firstUnread:u(a[0]),unreadMentions:d.length,nextMention:u(d[0])}}listThreads(e){
let{turn:t}=e,i={user:this.ledger.config.user,timeline:e.id,page_size:bd};this.link.ask("count",{list_threads:i},({list_threads:r,
problem:n})=>{if(!r&&I(n))return this.link.pause(n);if(e.turn!==t||!e.threads)return;let o={...e.threads,partial:!1};r&&
(o.latest=vd(e.id,r.threads)),r&&!r.next_page_token&&(o.unread=Ir(o.latest,"unread"),o.unreadMentions=Ir(o.latest,"unrea\
dMentions"),e.stale||=o.unread!==e.threads.unread||o.unreadMentions!==e.threads.unreadMentions),this.ledger.change(e.id).
threads=o})}maySendFollows(e){return!e.unsettable&&!this.link.awaitsSync()&&!this.outbox.operations.some(t=>t.timeline===
e.id&&(_e(t)||t.state==="sending")&&$t(e,L(t))===!1)}sendFollows(e){let t=e.unsentFollows.slice(0,Qi),i=r=>t.filter(n=>n.
following===r).map(n=>String(n.root));this.link.attempt(e,{follows:t}),this.link.updateDialog(e,{follow_threads:i(!0),leave_threads:i(
!1)},async r=>{if(r==="PERMISSION_DENIED"){e.unsettable=!0;return}for(let{root:n,following:o}of r?[]:t)o||Pr(e,n,e.announced),
await this.index.changeSummary(e,n,a=>a.following=o);Gt(e,n=>!t.some(({root:o,following:a})=>o===n.root&&a===n.following)),
_t(e)})}};var vs=class{constructor(){this.#e=new Map;this.shown=new Set;this.#t=new Set}#e;#t;begin({timelines:e,changedSinceList:t}){
for(let i of this.#e.size>0?t:e.keys()){let r=e.get(i);this.#e.delete(i),r&&(this.#e.set(i,r.announced),this.#t.add(i),r.
overtaken=!1)}this.shown.clear(),t.clear()}show(e){if(!this.shown.has(e))return this.shown.add(e),this.#e.get(e)}end({changedSinceList:e},t){
let i=t?this.#e.keys():new Set([...this.#t,...e]);return this.#t.clear(),[...i].filter(r=>this.#e.has(r)&&!this.shown.has(
r)).sort(H)}};var ys=400,yd=64,Ui={with_previews:!0,max_bytes:262144},wd=(s,e)=>JSON.stringify(s)===JSON.stringify(e),ru=s=>s.left&&s.
doubt===T.Restored&&!s.leftAt,jr=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.outbox=i;this.restore=r;
this.resets=n;this.stream=o;this.marks=a;this.pageToken="";this.roll=new vs;this.#e=yd}#e;reset(){this.pageToken="",this.
roll=new vs,this.#e=yd}async#t(e,t,i=0){let r=h(t.last_seq_id);if(e.left||(e.probed=!0,r<i&&te(e),this.ledger.account.missed&&
Ii(e)&&!this.ledger.isFeed(e.id)&&Ie(e,r),e.joinedMillis&&this.link.hasWholeInbox()&&await this.stream.placeJoined(e,pd(
e,t)),e.fromNow&&this.ledger.withContent().length===0&&(e.beforeContent=r),q(e)))return;if(this.ledger.isFeed(e.id)){await this.
stream.raiseFloor(e,h(t.first_seq_id)),(gs(this.ledger,e,r)||this.link.dialogs&&this.link.live)&&(e.announced=Math.max(e.
announced,r));return}e.announced=Math.max(e.announced,r);let n=gs(this.ledger,e,r)&&!this.link.catchesUp();(e.activityMillis===
0||n)&&(e.activityMillis=C(t.last_server_time)),await this.#r(e,t),e.left||await this.#i(e,t)}async#i(e,t){let i=h(t.last_seq_id),
r=h(t.read_seq_id),n=Math.max(h(t.first_seq_id),h(t.floor_seq_id));!e.overtaken&&e.readAcked>=e.read&&r<e.read&&(e.read=
e.readAcked=r),!e.overtaken&&e.role&&!e.cleared&&n>0&&(e.floor=Math.min(e.floor,n));let o=r<e.read||!!e.rewound||!!e.cleared;
if(e.stale=e.overtaken||i<e.complete||o&&!e.unackable,e.stale||=e.unseen&&this.link.dialogs&&this.hasPreviews(),await this.
marks.takeMarks(e,r,n),e.stale)return;let a=Math.max(0,h(t.unread)-(e.threads?.unread??0)),d=Math.max(0,h(t.unread_mentions)-
(e.threads?.unreadMentions??0))||void 0,l=h(t.next_mention_seq_id),[c,m]=await ps(this.ledger,e,i);e.threads&&={...e.threads,
nextMention:l};let g=c&&!(m&&c.unread>=a);g&&(e.threads||$(e)>e.floor||e.blanks?.length)?je(e,c):(je(e,{unread:a,unreadMentions:d,
nextMention:d&&l}),g&&c.unread!==a&&!e.unackable&&te(e)),e.counted=i,e.uncounted=!1}beginList(){this.link.listed=!0,this.
pageToken="",this.link.ahead.clear(),this.roll.begin(this.ledger)}async takeListed(e){let t=e.timeline??"",i=this.roll.show(
t),r=this.ledger.change(t);if(!(!r&&i!==void 0)){if(r??=await this.ledger.create(t,h(e.last_seq_id)),r.left){if(r.overtaken)
return;r.returned||=!r.leftAt,this.resets.readmit(r),r.overtaken=!1}this.ledger.account.missed&&Object.assign(r,Ot),r.listed=
!0,Uo(r,e.threads),_t(r),await this.#t(r,e,i)}}takeUnlisted(e,t){if((ru(e)||this.ledger.account.missed&&(e.left||e.role||
this.ledger.isConversation(e.id)))&&Ie(e,e.complete+1),e.left||this.ledger.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,
e.role&&e.overtaken){this.link.dialogs&&this.link.relist();return}e.listed=!1,e.threads&&={...e.threads,...Er},e.role||Uo(
e);let i=this.ledger.account.missed||e.doubt===T.Restored;i||=t&&e.refused&&this.outbox.awaitsEcho(e),i||=t&&e.doubt!==T.
NoDoubt,(e.role&&(t||i)||i&&this.ledger.isConversation(e.id)&&e.announced>0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}async endList(){
this.link.listed&&(await this.restore.leaveAgain(),this.link.setMissed(!1),!this.ledger.account.listed&&(this.ledger.account.
listed=!0,this.ledger.storeAccount()))}cursorsFailed(e,t){if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return this.
link.pause(t);this.#e=Math.floor(((e.timelines?.length??0)+2)/4)}askCursors(e){let t=e.slice(0,ys),i=this.link.greeted&&
this.hasPreviews(),r=i&&t[0].unseen;i&&(t=t.filter(d=>d.unseen===r)),r&&(t=t.slice(0,this.#e));let n=nu(t),o=Ai(t),a={reader:this.
ledger.config.user,timelines:[...n.keys()],...r&&Ui};this.link.ask("count",{list_cursors:a},async({list_cursors:d,problem:l})=>{
if(!d)return this.cursorsFailed(a,l);this.resets.takeHistory(d.history),this.learnVersion(d),this.link.greeted=!0;for(let c of d.
cursors??[])o(c.timeline)&&await this.#t(this.ledger.change(c.timeline),c,n.get(c.timeline));for(let{timeline:c}of d.failed??
[])o(c)&&await this.#s(this.ledger.change(c),n.get(c))})}async#s(e,t){e.probed=!0,await this.stream.placeJoined(e,0),t>0||
e.unaccounted?te(e):e.stale=!1}async#r(e,t){if(!t.preview)return;let i=t.preview.newest?ui(t.preview.newest):void 0,r=Object.
keys(t.preview.attributes??{}).length>0?t.preview.attributes:void 0;wd(e.attributes,r)||(e.attributes=r),(this.ledger.account.
terms||e.timerSeconds!==void 0)&&(e.timerSeconds=ri(e)),e.unseen=e.overtaken||h(t.last_seq_id)<e.complete,!e.unseen&&(e.
previewed=h(t.last_seq_id),e.dialog?.exists&&i&&!this.ledger.account.terms&&(e.activityMillis=0),e.activityMillis=Math.max(
e.activityMillis,C(i?.server_time)),wd(e.newest,i)||(e.newest=i),(this.link.hasState||!this.link.dialogs)&&await this.stream.
takeRole(e,t))}hasPreviews(){return this.link.modern&&this.#e>0}learnVersion(e){this.link.modern||h(e.cursors?.[0]?.first_seq_id)===
0||(this.link.modern=!0,this.link.listed=!1)}};function nu(s){for(let e of s)e.overtaken=!1;return new Map(s.map(e=>[e.id,
e.announced]))}function kd(s,e,t){if(!s?.dialog?.exists)return!1;let{rewound:i,read:r}=s,n=!1;if(e.settingsVersion>(s.dialog.settingsVersion??
0)){let{unreadFrom:o,...a}=s.attempted??{};n=Tr(s,ou(s.dialog,e,a),e),s.attempted=U({unreadFrom:o}),s.read>s.readAcked&&
!s.freshRead&&Tr(s,{settings:{markedUnread:!1}})}return e.rewinds>(s.dialog.rewinds??0)&&au(s,t),n||!!i&&s.read>r}function ou(s,e,t){
let{settings:i={}}=t,r=c=>(s[c]||0)!==(e[c]||0),n=c=>s.attributes?.[c]===e.attributes?.[c],o=Object.keys({...s.attributes,
...e.attributes}).filter(c=>!n(c)),a={...i,attributes:U(i.attributes,n)},d=o.map(c=>i.attributes?.[c]);["muted","mutedUn\
tilMillis","notificationLevel"].some(r)?(e.muted||!s.mutedUntilMillis)&&d.push(i.muted):Object.assign(a,vi);for(let c of[
"pinned","markedUnread"])r(c)?(c==="pinned"||e.markedUnread)&&d.push(i[c]):a[c]=void 0;let l=d.filter(c=>c===void 0).length;
return e.settingsVersion>=(s.settingsVersion??0)+l+2?t:{settings:a}}function au(s,e){let{unreadFrom:t=0,...i}=s.attempted??
{};(s.rewound?t===0:s.freshRead)||((!s.rewound||s.read<t)&&(s.read=e,s.unsentRead=void 0),s.readAcked=Math.min(e,s.read),
s.rewound=void 0,s.attempted=U(i),s.uncounted=!0)}var du=200,lu=32768,xd=64,cu=24*36e5,Ur=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.blocks=i;this.outbox=
r;this.resets=n;this.cursors=o;this.fallback=a}#e={};get synced(){return!!this.#e.synced}isCurrent(){let{greeted:e,listed:t,
busy:i,dialogs:r,changed:n}=this.link;return e&&t&&!this.cursors.pageToken&&!i.has("count")&&!(r&&n)}beginListing(){let{
dialogs:e}=this.link;this.cursors.reset();let t=!!this.ledger.account.forgotten?.length;for(let o of this.ledger.timelines.
values())t||=o.listed&&!o.dialog?.exists,o.unseen||=o.stale&&e;(t||!e)&&this.link.relist();let{token:i,inboxMillis:r=0}=this.
ledger.account,n=!i||Math.abs(this.ledger.now-r)>=cu;this.#e={probes:n,inboxAsked:n,inboxFrom:this.#t.complete},this.link.
hasState=this.#t.fromNow||this.#t.doubt===T.Restored}get#t(){return this.ledger.timelines.get(this.ledger.inbox)}greet(){
if(this.link.dialogs&&!this.link.hasState)return this.#s(lu);this.link.greeted=!1,this.#e.inboxAsked=!0,this.cursors.askCursors(
[this.#t])}prepare(){if(!(!this.link.dialogs||this.link.busy.has("count"))){if(!this.link.hasState)return this.#s(Ui.max_bytes);
!this.#e.probes||this.#t.probed||(this.#t.unseen=!1,this.cursors.askCursors([this.#t]))}}holdsInbox(e){return e===this.#t&&
this.link.dialogs&&Oe(this.ledger,e)&&(!this.link.hasState||!!this.#e.probes&&!e.probed)}#i(e){return e>Math.min(xd,this.
ledger.config.maxBehind||xd)}mayBeFlooded(){let{inboxFrom:e=0}=this.#e;return!this.link.dialogs||this.link.live||this.#t.
probed?!1:Oe(this.ledger,this.#t)&&this.#i(this.#t.complete-e)}list(){let{dialogs:e,changed:t}=this.link,{inboxAsked:i,syncAt:r=0}=this.#e,
n=this.link.listed&&!this.cursors.pageToken;if(!e)return this.#u();n&&!t||!this.link.hasWholeInbox()||(!this.ledger.account.
token&&!i?this.greet():n&&this.ledger.now<r?this.ledger.wakeAt(r):this.#s(Ui.max_bytes))}#s(e){let t=!this.link.listed||
!this.cursors.pageToken;t&&(this.cursors.beginList(),this.link.changed=!1,this.#e.syncAt=this.ledger.now+du);let i={user:this.
ledger.config.user,sync_token:this.cursors.pageToken||this.ledger.account.token,with_previews:!0,max_bytes:e};this.link.
ask("count",{sync_dialogs:i},({sync_dialogs:r,problem:n})=>{if(this.link.dialogs)return r?this.#r(r,t):Ye(n)||!I(n)?this.
fallBack():(this.link.listed&&=!t,this.link.pause(n))})}async#r(e,t){if(this.link.modern=!0,this.resets.takeHistory(e.history),
this.link.hasState||=this.#t.doubt===T.Restored,this.link.learnTerms(e.blocks_version!==void 0,!!this.cursors.pageToken),
this.link.blocksVersion=h(e.blocks_version),e.from_start&&this.ledger.account.token&&(this.ledger.setToken(),this.ledger.
endRefusals()),!this.link.listed||this.link.greeted||!this.blocks.isOutdated())return this.#n(e,t);this.blocks.list("cou\
nt",()=>(this.link.listed&&=!this.blocks.isOutdated(),this.#n(e,t)))}async#n(e,t){let i=!this.link.hasState||!this.#e.inboxAsked;
if(!(!this.link.listed||!this.link.dialogs)){if(e.from_start&&(!t||i&&this.link.hasState))return this.link.relist();this.#e.
repeats||=e.from_start&&i,e.from_start&&!i&&(this.ledger.account.forgotten=void 0,this.ledger.storeAccount()),this.link.
greeted=!0;for(let r of e.removed??[])this.#o(r,i);for(let r of e.dialogs??[]){let n=this.ledger.timelines.get(r.timeline),
o=i&&(!n||n.left||!!n.joinedMillis&&!this.link.hasState);this.#e.repeats||=o||i&&n.role!==Lr(r.role),o?this.link.ahead.set(
r.timeline,r):await this.#d(r)}e.has_more?this.cursors.pageToken=e.sync_token??"":this.link.listed&&await this.#a(e.sync_token)}}#o(e,t){
this.link.setForgotten(e,!1);let i=this.ledger.change(e);i&&(i.dialog=void 0),t&&(!this.link.hasState||i&&!i.left)?(this.
link.ahead.set(e,void 0),this.#e.repeats=!0):i&&this.cursors.takeUnlisted(i,!0)}async#a(e){if(!this.link.hasState){let t=0;
for(let i of this.ledger.timelines.values()){t+=i.announced-i.complete;let r=i.dialog?.exists&&!this.cursors.roll.shown.
has(i.id)&&!this.link.ahead.get(i.id);!this.ledger.account.token&&r&&this.#o(i.id,!0)}this.#e.probes||=Oe(this.ledger,this.#t)&&
this.#i(t),this.link.hasState=!0}if(!this.#e.repeats)return this.#l(e);this.#e.repeats=this.link.listed=this.#t.probed=!1,
this.#e.probes=this.#e.inboxAsked=!0}async review(){for(let e of[...this.ledger.touched].sort((t,i)=>H(t.id,i.id))){if(!this.
link.ahead.has(e.id)||!this.ledger.timelines.has(e.id)||e.left)continue;let t=this.link.ahead.get(e.id);t?(e.overtaken=!0,
await this.#d(t),e.joinedMillis||this.link.ahead.delete(e.id)):(e.listed=e.uncounted=!1,e.counted=Math.max(e.counted,e.complete),
je(e,{unread:0,unreadMentions:void 0,nextMention:void 0}))}}async#d(e){let t=uu(e);this.outbox.takeJoin(e.timeline,C(e.joined_at)),
this.link.awaitsSync()&&kd(this.ledger.change(e.timeline),t,h(e.read_seq_id))&&this.ledger.emit({kind:"refused",timeline:e.
timeline,reason:ze}),await this.cursors.takeListed({...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});
let i=this.ledger.change(e.timeline);this.link.setForgotten(e.timeline??"",!i),i&&(i.dialog=t,i.channel=e.channel||void 0,
i.quietReactions=e.quiet_reactions||void 0,i.reactionKeys=e.reaction_limits?.keys?.length?e.reaction_limits.keys:void 0,
i.reactionsPerUser=e.reaction_limits?.per_user||void 0,!i.hiding&&i.doubt!==T.Restored&&(i.hiddenAt=i.dialog.hiddenBefore||
void 0,h(e.last_seq_id)>=i.complete&&(i.revived=void 0)),e.hidden&&(i.hiddenTo=h(e.last_seq_id)),!e.hidden&&this.link.hasTerms()&&
i.dialog.hiddenBefore>(i.revived??0)&&(i.revived=i.dialog.hiddenBefore),(h(e.last_seq_id)>=i.complete||i.doubt===T.Restored)&&
(i.activityMillis=C(e.active_at)),q(i)?i.stale=i.unseen=!0:this.link.v2&&!i.left&&i.complete===h(e.last_seq_id)&&(i.digest||=
hu(e)))}async#l(e){let{synced:t,inboxAsked:i}=this.#e;for(let r of this.cursors.roll.end(this.ledger,!this.ledger.account.
token||!t)){let n=this.ledger.timelines.get(r);if(!n)continue;let o=r===this.ledger.settings&&n.priority>k.Background;if(this.
ledger.isSynced(n)&&n.left&&!n.overtaken?this.resets.readmit(this.ledger.change(r)):this.ledger.isSynced(n)||o&&!n.stale&&
!i?n.probed=!0:(!this.ledger.account.token||!t)&&(this.ledger.change(r).dialog=void 0,this.cursors.takeUnlisted(n,!t)),!this.
link.listed)return}i&&(this.ledger.account.inboxMillis=this.ledger.now,this.ledger.storeAccount()),this.cursors.pageToken=
"",this.#e.synced=!0,this.#e.inboxAsked=!1,this.link.compared=!0,await this.cursors.endList(),this.ledger.setToken(e)}takeDialogsChanged({
access:e}){this.link.resync(),this.#e.retryAt&&=this.ledger.now,e&&(this.link.grants++,this.ledger.endRefusals())}fallBack(){
this.link.learnTerms(!1),this.link.relist(),this.cursors.pageToken="",this.link.dialogs=this.link.changed=!1,this.#e={retryAt:this.
ledger.now+6e4}}#u(){let{retryAt:e}=this.#e;if(!(!this.link.hasState&&!this.link.hasWholeInbox())){if(!this.link.listed||
this.cursors.pageToken)return this.fallback.listCursors();if(e){if(this.ledger.now<e)return this.ledger.wakeAt(e);this.#e.
retryAt=this.ledger.now+6e4,this.link.ask("count",{sync_dialogs:{user:this.ledger.config.user,max_bytes:1}},t=>{t.sync_dialogs&&
(this.link.relist(),this.link.dialogs=!0,this.link.changed=!1,this.#e={})})}}}mayList(){return this.ledger.account.restored?
this.link.hasWholeInbox()&&(this.#t.doubt===T.NoDoubt||this.#t.refused):!0}};function uu(s){return U({exists:!0,muted:s.
muted,mutedUntilMillis:C(s.muted_until),pinned:s.pinned,markedUnread:s.marked_unread,attributes:s.attributes,hiddenBefore:h(
s.hidden_before_seq_id),timed:!!s.muted_until||void 0,direct:s.direct||void 0,notificationLevel:s.notification_level&&si.
find(e=>as[e]===s.notification_level),joinedMillis:C(s.joined_at),settingsVersion:h(s.settings_version),rewinds:h(s.rewinds)})}
function hu({digest:s,preview:e,last_seq_id:t}){return s||u(e?.newest)===h(t)&&e?.newest?.digest||""}var Fr=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.resets=i;this.stream=r;this.marks=n;this.cursors=o}listCursors(){
this.cursors.pageToken||this.cursors.beginList();let e=this.cursors.hasPreviews()&&Ui,t={reader:this.ledger.config.user,
page_size:ys,page_token:this.cursors.pageToken,...e};this.cursors.pageToken="",this.link.ask("count",{list_cursors:t},async({
list_cursors:i,problem:r})=>{if(!i)return this.link.listed=!1,this.cursors.cursorsFailed(t,r);this.resets.takeHistory(i.
history),this.cursors.learnVersion(i);for(let n of i.cursors??[])await this.cursors.takeListed(n);this.cursors.pageToken=
i.next_page_token??"",this.cursors.pageToken||await this.#e()})}async#e(){this.link.hasState=!0;for(let t of this.cursors.
roll.end(this.ledger,!0)){let i=this.ledger.change(t);i&&this.cursors.takeUnlisted(i,!0)}let e=this.ledger.timelines.get(
this.ledger.settings);e?.priority&&this.stream.takeMutes(await this.ledger.read(e,f(1))),await this.cursors.endList()}askHidden(e){
let t={reader:this.ledger.hiddenReader(),timelines:e.map(i=>i.id)};this.link.ask("count",{list_cursors:t},({list_cursors:i,
problem:r})=>{if(!i&&I(r))return this.link.pause(r);for(let n of e)n.hiddenAsked=!0;for(let n of i?.cursors??[])this.marks.
takeHidden(n)})}};function Td(s,e){if(!e&&s.announced>=s.floor)return!1;let t=!s.newest&&s.unread===0&&(s.floor>1||s.complete===
0);return s.listed&&!s.hiddenAsked&&(s.hiddenAt??0)<s.floor&&t}var mu=500,fu=6e4,Nr=class{constructor(e,t,i){this.ledger=e;this.outbox=t;this.timers=i}#e=0;isDue(e){return this.ledger.
clusterMillis(e)>=this.#e}setClockOffset(e){if(!(Math.abs(e-(this.ledger.account.offsetMillis??0))<=mu)){this.ledger.account.
offsetMillis=e,this.ledger.storeAccount(),this.#e=0;for(let t of this.ledger.timelines.values())t.expiryDue=0}}#t(e,t){let i=lt(
e,C(t.server_time));return this.ledger.hasPassed(i)||(e.expiryDue=Math.min(e.expiryDue,i)),this.ledger.hasPassed(i)}async reviewLifetimes(){
let e=this.ledger.clusterMillis(),t=new Set(this.ledger.touched),i=r=>this.#e=Math.min(this.#e,r);if(e>=this.#e){this.#e=
1/0;for(let r of this.ledger.timelines.values())e>=r.expiryDue?t.add(r):i(r.expiryDue)}for(let r of[...t].sort((n,o)=>H(
n.id,o.id)))this.ledger.timelines.has(r.id)&&(await this.#s(r),await this.timers.reviewTimers(r),i(r.expiryDue));for(let r of this.
outbox.operations){let n=this.#i(r);!n||r.state==="sending"||(this.ledger.hasPassed(n)?this.outbox.remove(r):i(n))}this.#e<
1/0&&this.ledger.wakeAt(this.ledger.now+Math.min(this.#e-e,fu))}#i(e){let t=this.ledger.timelines.get(e.timeline);return e.
kind!=="edit"||!ne(t)?e.expiresMillis:e.target<=(t.expired??0)?Ci(e.expiresMillis,lt(t,t.expiredMillis)):e.expiresMillis??
lt(t,this.ledger.clusterMillis(e.sinceMillis))}async#s(e){if(e.expiryDue=1/0,this.#r(e),e.expired&&!e.withheld.until&&!this.
ledger.hasPassed(lt(e,e.expiredMillis))&&(this.ledger.change(e.id),e.expired=e.expiredMillis=void 0,e.stale=e.unseen=!0,
xi(e)),!ne(e))return;await this.#o(e);let t;for await(let i of this.ledger.walk(e,1)){if(!this.#t(e,i))break;t=i}e.newest&&
this.#t(e,e.newest)&&(u(e.newest)>u(t)&&(t=e.newest),e.newest=void 0,je(e,Kt)),t&&this.#n(e,u(t),C(t.server_time))}#r(e){
let t=e.withheld;t.last>0&&(u(e.newest)<=t.last&&(e.newest=void 0),this.#n(e,t.last,t.millis),t.last=0),this.ledger.hasPassed(
t.until)&&(t.until=void 0,this.ledger.change(e.id)),e.expiryDue=Math.min(e.expiryDue,t.until??1/0)}#n(e,t,i){let r=f(1,t);
this.ledger.drop(this.ledger.change(e.id),r),e.wanted=M(e.wanted,r),!(r.last<$(e))&&(this.ledger.emit({kind:"expired",timeline:e.
id,from:$(e),to:r.last}),e.expired=r.last,e.expiredMillis=i,e.uncounted=!0)}async#o(e){let t=this.ledger.timelines.get(this.
ledger.inbox);if(!(!t||this.ledger.isConversation(e.id)))for await(let i of this.ledger.walk(t,e.copiesFrom)){if(e.copiesFrom=
u(i),i.source?.timeline!==e.id||i.source.gone)continue;if(!this.#t(e,i))return;let r={...ae(i,{}),source:{...i.source,gone:!0}};
await this.ledger.put(this.ledger.change(t.id),r)}}};var pu=1e4,gu=256,Br=class{constructor(e,t){this.ledger=e;this.index=t}async reviewTimers(e){e.blankMillis&&!this.ledger.
hasPassed(e.blankMillis)&&!e.withheld.until&&!e.left&&await this.#i(this.ledger.change(e.id));let t=e.timers?.filter(i=>this.
ledger.hasPassed(i.dueMillis))??[];t.length>0&&(this.ledger.change(e.id).timers=e.timers.filter(i=>!t.includes(i)));for(let{
first:i}of t.sort((r,n)=>r.first-n.first))for(let r of await this.ledger.read(e,f(i,i+Io-1)))this.ledger.hasRunOut(r)?await this.
blank(e,r):this.ledger.noteTimer(e,r);await this.#e(e);for(let i of e.timers??[])e.expiryDue=Math.min(e.expiryDue,i.dueMillis)}async blank(e,t){
let i=await Mr(t);if(hd(this.ledger,e,t),await this.index.noteBlank(e,t),t.revision?.redacted&&u(t)===u(e.newest)&&(e.previewAt=
this.ledger.clusterMillis()+pu),!w(e.intervals,u(t))){e.newest=i,e.blankMillis=Math.max(e.blankMillis??0,Mt(t));return}e.
uncounted=!0,await this.ledger.put(e,i),this.ledger.emit({kind:"revised",timeline:e.id,old:t,new:i})}async#e(e){this.ledger.
hasRunOut(e.newest)&&!w(e.intervals,u(e.newest))&&await this.blank(this.ledger.change(e.id),e.newest);let t=this.ledger.
hasPassed(e.previewAt);(e.newest?be(e.newest)||this.ledger.hasRunOut(e.newest):t)&&!await this.#t(this.ledger.change(e.id))&&
t&&Pt(e),(t||e.newest)&&(e.previewAt=void 0),e.expiryDue=Math.min(e.expiryDue,e.previewAt??1/0),this.ledger.isTimed(e.newest)&&
(e.expiryDue=Math.min(e.expiryDue,Mt(e.newest)))}async#t(e){let t=e.newest?u(e.newest)-1:e.complete;e.newest=void 0;for(let i=0;i<
gu&&t>=$(e);i++){let r=wr(e,t);if(r){t=r.first-1;continue}let n=await this.ledger.get(e,t--);if(!n||this.ledger.mayPreview(
e,n))return e.newest=n,!!n}return t<$(e)}async#i(e){e.blankMillis=void 0;for(let t of e.blanks??[])for(let i of await this.
ledger.read(e,t))this.ledger.hasPassed(Mt(i))?e.blankMillis=Math.max(e.blankMillis??0,Mt(i)):(this.ledger.drop(e,R(u(i))),
Ze(e,R(u(i))));e.stale=e.unseen=!0,e.threads&&={...e.threads,partial:!0},xi(e),e.views.void=[],Le(e,()=>[]),e.unsummed=e.
intervals}};var Ni=s=>Tt(s)===fi&&s.priority!==k.OnScreen&&(!!s.channel&&s.listed||!s.subscribed&&s.announced>s.complete),Wr=s=>[rs,
ss,fi].map(e=>s.filter(t=>Tt(t)===e)).filter(e=>e.length>0);var Jt=s=>s.announced-s.complete,Hr=class{constructor(e,t){this.ledger=e;this.link=t}awaitsList(e){let t=this.link.catchesUp()&&
Oe(this.ledger,e)&&this.link.awaitsSync(),i=e.channel&&!Oe(this.ledger,e);return e.priority===k.Background&&(t||!i&&!this.
link.hasWholeInbox())&&St(e).length===0}allot(e){let{maxBehind:t=0}=this.ledger.config,i=[];for(let n of e){let o=this.link.
catchesUp()&&Oe(this.ledger,n)&&!q(n)&&!n.refused&&Jt(n)>0;(!o||n.allowance&&n.allowance.last<=n.complete)&&(n.allowance=
void 0),!(!o||n.allowance||this.awaitsList(n))&&(n.priority===k.Background?i.push(n):Jt(n)>t&&this.#e(n,t))}if(i.reduce(
(n,o)=>n+Jt(o),0)<=t)return;let r=t;for(let n of Wr(i.sort((o,a)=>Jt(o)-Jt(a))))for(let[o,a]of n.entries()){let d=Math.min(
Jt(a),Math.floor(r/(n.length-o)));r-=d,this.#e(a,Math.min(Math.max(1,d+a.brought),t))}}#e(e,t){e.allowance={last:e.announced,
messages:t,streamed:e.subscribed||this.link.live,newestMillis:0},!e.withoutReactions&&Jt(e)>t&&this.link.unfollow(e)}async catchUpOf(e){
let t=e.allowance;if(!t)return{last_seq_id:String(e.announced)};let i={last_seq_id:String(t.last),skip_above:String(t.messages)};
if(e.id!==this.ledger.inbox)t.newestMillis=await this.#t(e);else{if(t.streamed)return i;if(t.newestMillis===0)for(let r of this.
ledger.timelines.values())t.newestMillis=Math.max(t.newestMillis,await this.#t(r),C(r.newest?.server_time))}return{...i,
newest_stored:new Date(t.newestMillis+1).toISOString()}}async#t(e){return C((await this.ledger.get(e,zt(e)))?.server_time)}};var bu=16,vu=6e5,_d=s=>s.activityMillis+(s.subscribed?vu:0),$r=class{constructor(e,t){this.ledger=e;this.link=t}#e=[];reset(){
this.#e=[]}has(e){return this.#e.includes(e)}choose(e){this.#e=this.#e.filter(t=>this.#t(t));for(let t of e){if(!this.#t(
t)||this.has(t)||(this.#e.push(t),this.#e.length<=bu))continue;let i=this.#e.sort((r,n)=>_d(n)-_d(r)).pop();i.unwatched&&
this.link.unfollow(i)}}#t(e){return!!e.channel&&e.listed&&e.priority===k.Background&&!e.refused&&!e.unfollowable&&!Ni(e)&&
this.link.catchesUp()&&this.ledger.timelines.get(e.id)===e}};var yu=256,No=1e3,Md=8,wu=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SYNC_PRIORITY_HIGH"],Gr=class{constructor(e,t,i,r,n,o,a){
this.ledger=e;this.link=t;this.holes=i;this.resets=r;this.stream=n;this.catchUps=o;this.allowances=a}#e=0;async pull(e){
let t=e.reduce((d,l)=>Math.min(d,this.holes.pullAt(l)),1/0);if(this.ledger.now<t)return this.ledger.wakeAt(t);let i=this.#t(
e).slice(0,yu),r=[];for(let d of i)r.push(await this.#i(d));let n=i.map((d,l)=>({t:d,after:h(r[l].after_seq_id),stored:zt(
d)}));this.ledger.stats.pulls++;let o=Ai(i),a={reader:this.ledger.config.user,limit:No,have:r};this.link.ask("pull",{sync:a},
async({sync:d,problem:l})=>{if(d)return this.#r(n,o,d);let c=i.find(({id:m})=>m===l?.metadata?.timeline);if(!c)return this.
link.pause(l);o(c.id)&&(l?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(this.ledger.change(c.id))||(c.
refused=this.link.failedFor(this.ledger.change(c.id),l)))})}#t(e){let t=o=>o.priority===k.OnScreen||o.wanted.length>0,i=Wr(
e.filter(o=>!t(o)));if(i.length<2)return e;let r=++this.#e,n=i.at(r%Md?0:r%Md**2?1:-1);return e.filter(o=>t(o)||Tt(o)===
Tt(n[0]))}async#i(e){let t=this.holes.missing(e);this.holes.beginPull(e),(e.allowance||e.quietReactions&&this.link.catchesUp())&&
(t=M(t,f(e.complete+1)));let i=t[0]?t[0].first-1:e.complete,r={timeline:e.id,after_seq_id:String(i),priority:wu[e.priority]};
return t[0]?{...r,only:t.map(n=>({first:String(n.first),last:String(n.last)}))}:{...r,catch_up:await this.allowances.catchUpOf(
e)}}async#s({t:e,after:t,stored:i},{messages:r=[],caught_up:n={}}){if(e.complete<t)return;n.skipped&&u(n)>e.complete&&e.
id!==this.ledger.inbox&&this.ledger.drop(e,f(i+1)),await this.catchUps.take(e,r,n);let o=e.allowance;o?.messages&&(o.messages=
n.skipped?0:Math.max(1,o.messages-r.filter(Ee).length))}async#r(e,t,i){this.resets.takeHistory(i.history);let r=new Map(
i.timelines?.map(n=>[n.timeline?.timeline,n]));for(let n of e){let{t:o}=n;if(!t(o.id))continue;let a=r.get(o.id),d=this.
ledger.change(o.id).floor;if(q(o))continue;if(await this.stream.raiseFloor(o,Math.max(h(a?.timeline?.first_seq_id),h(a?.
cursor?.floor_seq_id))),u(a?.caught_up)>n.after){await this.#s(n,a);continue}let l=a?.messages??[];await this.stream.fill(
o,l,a?.previous_digest);for(let c of l)await this.stream.take(o,{message:c});l.length===0&&o.floor===d&&!(a??i).has_more&&
te(o)}for(let{t:n}of e)this.holes.endPull(n)}};var ku=256,Od=32,Sd=8,xu=1e3,Vr=class{constructor(e,t,i){this.ledger=e;this.link=t;this.channels=i}#e=new Set;#t=0;#i;reset(){
this.#e.clear(),this.#t=0,this.#i=void 0}opens({id:e,priority:t}){let i=t===k.OnScreen&&this.ledger.isConversation(e)&&!this.
ledger.isFeed(e);return this.link.v2&&i&&(this.#e.has(e)||this.#e.size<Od)}lacks(e){let t=e.priority===k.Background;return e.
unfollowable||e.allowance||t&&!this.channels.has(e)||Ni(e)?!1:e.subscribed?this.#e.has(e.id)!==this.opens(e)||e.unwatched!==
t||e.withoutReactions!==this.#s(e):!t||!this.link.awaitsSync()&&!q(e)&&e.announced<=e.complete}#s(e){return!!e.quietReactions&&
this.link.catchesUp()&&(e.priority!==k.OnScreen||this.opens(e))}#r(e){e.views.owedTo>e.views.toldTo&&at(e),e.views.owedTo=
0,e.withoutReactions=this.#s(e),e.unwatched=e.priority===k.Background,e.getsCounts=e.withoutReactions&&this.#e.has(e.id);
let t=e.fromNow?0:e.complete;return{timeline:e.id,after_seq_id:String(t),newest:e.fromNow,digest:t?e.digest:"",...e.withoutReactions&&
{without_reactions:!0},...e.unwatched&&{background:!0}}}subscribe(e){let t=e.slice(0,ku);for(let i of t)i.subscribed=!0,
this.#e.delete(i.id);this.link.ask("subscribe",{subscribe:{timelines:t.map(i=>this.#r(i))}},i=>{i.done||this.#d(t,i.problem)})}open(e=[],t=[]){
if(e.length===0||this.#t>=Sd)return!1;for(let i of t)this.link.unfollow(i);for(let i of e)this.#t<Sd&&this.opens(i)&&this.#n(
i);return!0}#n(e){e.subscribed=!0,this.#a();let t=this.link.unfollowed.splice(0,Od);for(let i of t)this.#e.delete(i);this.#e.
add(e.id),this.#t++,this.#i=void 0,this.link.ask("open",{open:{follow:this.#r(e),close:t}},({opened:i,problem:r})=>{if(this.#t--,
i&&e.getsCounts&&this.ledger.change(e.id),i)return this.#o(e.id,i);this.#e.delete(e.id),this.link.unfollowed.push(...t),
this.#d([e],r)})}#o(e,{marks:t=[],next_page_token:i,receipt_counts:r}){let n=o=>this.ledger.emit({kind:"news",frame:o});
for(let o of t)o.reader!==this.ledger.hiddenReader()&&n({receipt:{...o,timeline:e}});r&&n({receipt_counts:{...r,timeline:e}}),
i&&n({opened:{next_page_token:i}})}unsubscribe(e){if(this.#a(),this.link.unfollowed.length===0&&!e){this.#i=void 0;return}
if(this.#i??=this.ledger.now+xu,this.link.v2&&!this.ledger.isDue(this.#i))return;this.link.unfollowed.length===0&&this.link.
unfollow(e);let t=this.link.unfollowed.shift();this.#e.delete(t),this.link.ask("unsubscribe",{unsubscribe:t},()=>{})}ended(e,t){
if(e.subscribed=!1,this.#e.delete(e.id),e.channel&&this.link.resync(),!e.left){if(e.role&&!e.resubscribed&&t.title==="PE\
RMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=this.link.failedFor(e,t),this.link.live||=e.unfollowable&&e.id===
this.ledger.inbox}}#a(){this.link.unfollowed=this.link.unfollowed.filter(e=>!this.ledger.timelines.get(e)?.subscribed)}#d(e,t){
this.link.pause(t);for(let i of e)i.subscribed=!1,this.ledger.change(i.id)}};var Tu=16,_u=6e4,ws=s=>({count:h(s?.count),last:h(s?.last_seq_id),read:h(s?.read_seq_id),unread:h(s?.unread),firstUnread:h(
s?.first_unread_seq_id)}),Kr=s=>({seq:s,at:0,reactions:[],replies:ws()}),zr=class{constructor(e){this.ledger=e}storeSelection(e,t){
let i=e.selections??[],r=a=>a.tag&&this.ledger.now-a.fetchedMillis>_u,n=i.slice(0,-Tu).filter(r);for(let{tag:a}of n)a!==
t.tag&&e.views.fresh.tags.delete(a);let o=i.filter(a=>!n.includes(a)&&!qt(a,t));e.selections=[...o,{...t,fetchedMillis:this.
ledger.now}]}async noteTags(e,t){if(this.ledger.isFeed(e.id))return;let i=R(u(t));w(e.untold,i.first)||(e.views.fresh.summaries=
O(e.views.fresh.summaries,i)),e.untold=M(e.untold,f(1,i.last)),e.threads&&!ji(this.ledger,t)&&(e.views.fresh.replies=O(e.
views.fresh.replies,i)),kr(e,t),Le(e,n=>!n.tag||jt(n,t)?n.gaps:O(n.gaps,i)),L(t)&&!t.revision?.redacted&&await this.#e(e,
L(t),u(t));let r=B(t);r&&Ao(e,i),r&&D(t.sender)===this.ledger.config.user&&await this.#i(e,u(t),r),hi(t)&&await this.#t(
e,t)}async#e(e,t,i){let r=await this.ledger.get(e,t);r&&!r.expires_at||(e.views.replied=O(e.views.replied,R(t)),Le(e,n=>n.
tag?n.gaps:M(n.gaps,R(t))),await this.changeSummary(e,t,({at:n,replies:o})=>{i<=n||((o.count===0||be(r))&&(e.views.reacted=
i),o.count++,o.last=i)}))}noteCrossed(e,t){if(this.ledger.isFeed(e.id))return;e.subscribed&&e.getsCounts?e.views.owedTo=
t.last:at(e),Ao(e,t);let{fresh:i}=e.views;i.summaries=O(i.summaries,t),i.replies=O(i.replies,t),this.storeSelection(e,ee(
e,{})),Le(e,r=>r.withoutReplies?r.gaps:O(r.gaps,t))}takeReactions(e,t,i){return this.changeSummary(e,u(t),r=>{i<=r.at||(r.
reactions=(t.reactions??[]).map(({key:n="",count:o})=>({key:n,count:h(o),own:r.reactions.some(a=>a.own&&a.key===n)})),r.
toldAt=i)})}noteBlank(e,t){return this.changeSummary(e,L(t),({replies:i})=>{i.count===0||u(t)>i.last||t.revision?.redacted||
(i.count--,i.unread>0&&u(t)>=i.firstUnread&&D(t.sender)!==this.ledger.config.user&&i.unread--)})}async#t(e,{revises:t,...i}){
let r=R(u(t));e.views.unrevised=M(e.views.unrevised,r);let n=a=>qt(a,{})||!jt(a,i)||t.expired;Le(e,a=>n(a)?a.gaps:M(a.gaps,
r));let o=await this.ledger.get(e,r.first);(!o||Di(o)||h(o.revision?.revision)+1!==h(t.revision))&&xi(e),kr(e,o),kr(e,i)}readSummaries(e,{
first:t,last:i}){return oe(this.ledger.store,kt(e.id,t),kt(e.id,i))}async changeSummary(e,t,i){if(!w(e.intervals,t))return;
let r=kt(e.id,t),n=this.ledger.batch.puts.get(r),o=this.ledger.batch.deletes.some(([d,l])=>d<=r&&r<=l),a=Kr(t);n?a=JSON.
parse(n):o||(a=(await this.readSummaries(e,R(t)))[0]??a),await i(a),e.views.void=M(e.views.void,R(t)),this.ledger.batch.
puts.set(r,JSON.stringify(a))}#i(e,t,i){return e.views.reacted=t,this.changeSummary(e,i.target,r=>t>Math.max(r.at,r.toldAt??
0)&&Bo(r,i))}async takeSummaries(e,t,i,r){let{fresh:n,asking:o,wished:a,reacted:d}=e.views;if(!(r<d)){for(let l of t)this.
ledger.deleteKey(kt(e.id,l)),a.summaries=M(a.summaries,R(l)),w(o.summaries,l)&&w(e.intervals,l)&&(n.summaries=O(n.summaries,
R(l)),e.unsummed&&=M(e.unsummed,R(l))),w(o.replies,l)&&(n.replies=O(n.replies,R(l)));for(let l of i){let c=(l.reactions??
[]).map(v=>({key:v.key,count:h(v.count),own:!!v.own})),m=ws(l.replies),{following:g}=l;await this.changeSummary(e,u(l),v=>Object.
assign(v,{at:r,reactions:c,replies:m,following:g}))}}}readBack(e,t,i,r,n){return this.#s(e,t,i,r,n,-1)}readForward(e,t,i,r,n){
return this.#s(e,t,i,r,n,1)}async#s(e,t,i,r,n,o){let a=o>0,d=a?i.first:i.last,l={messages:[],next:d,lacks:r,passed:0,uncounted:0,
void:[],reactions:[]},{gaps:c}=ee(e,t),m=ee(e,{}).gaps,g=new Map,v=new Set,x=0;for(let j=1;i.first<=l.next&&l.next<=i.last;j++){
let{next:F}=l,ce=w(c,F)??w(m,F)??w(e.views.void,F);if(ce){l.next=a?ce.last+1:ce.first-1,j=0;continue}if(l.lacks===0&&!a||
!w(e.intervals,F))break;if(!g.has(F)){let ye=t.tag?j:Math.max(1,l.lacks,l.passed,x),Re=a?f(F,Mu(e.intervals,F,ye)):f(za(
e.intervals,F,ye),F),We=await this.ledger.read(e,Re);for(let he of We)g.set(u(he),he);let tt=We.some(be)?await this.readSummaries(
e,Re):[];for(let he of tt)he.replies.count>0&&v.add(he.seq)}let E=g.get(F);if(E.revises?.expired||be(E)&&!v.has(F)){l.void=
O(l.void,R(F)),l.next+=o,x++;continue}let Y=jt(t,E),ue=Y&&this.ledger.isMessage(E),Pe=Y&&(Ee(E)||t.tag);if(!Y&&l.passed>=
n||l.lacks===0&&(ue||Pe))break;ue&&l.messages.push(E),!Y&&B(E)&&(l.reactions=O(l.reactions,R(F))),l.next+=o,Pe?l.lacks--:
(l.passed++,Y&&l.uncounted++)}return a||l.messages.reverse(),l}async shownCount(e,t,i){if(!i||i.last<$(e))return ws();let r={
...i,read:Math.max(i.read,Ti(e,t),xe(t)&&_i(e))},n=Math.max(r.read+1,$(e));if(i.unread===0||i.firstUnread>=n)return r;let o=await this.
readBack(e,{tag:t},f(n,i.last),1/0,1/0),a=o.messages.filter(d=>qi(this.ledger,d));return o.next>=n?r:{...r,unread:a.length,
firstUnread:u(a[0])}}};function Mu(s,e,t){for(let i of Me(s,f(e))){if(i.last+1-i.first>=t)return i.first+t-1;t-=i.last+1-
i.first}}function Bo(s,{key:e,removed:t}){s.reactions.some(i=>i.key===e)||s.reactions.push({key:e,count:0,own:!1}),s.reactions=
s.reactions.map(i=>i.key===e?{key:e,count:i.count-Number(i.own)+ +!t,own:!t}:i).filter(i=>i.count>0)}var et={awaited:150,crowded:2e3,idle:5e3},Pd=1e3;function Rd(s){let e=2166136261;for(let t=0;t<s.length;t++)e=Math.imul(
e^s.charCodeAt(t),16777619);return(e>>>0)%(2*Pd)-Pd}var Bi=class{constructor(){this.reportAt=1/0;this.unreported=0}};var Jr=class s{constructor(e){this.ledger=e;this.up=!1;this.v2=!1;this.answered=!1;this.progress=new Bi;this.fencedBy="";
this.lastId=0;this.waiting=new Map;this.busy=new Set;this.greeted=!1;this.live=!1;this.hasState=!1;this.ahead=new Map;this.
listed=!1;this.dialogs=!1;this.changed=!1;this.compared=!1;this.attempting=[];this.modern=!1;this.hashes=!1;this.unfollowed=
[];this.pausedUntil=Xe;this.outboxPausedUntil=Xe;this.grants=0;this.knowsTags=!1;this.tagsAt=Xe;this.knowsWithheld=!1;this.
acceptsWithheld=!1;this.knowsTerms=!1;this.toldOfTerms=!1;this.blocksVersion=void 0;this.#e=0}#e;connect(e,t){Object.assign(
this,new s(this.ledger)),this.up=!0,this.v2=t,this.reportWithin(et.awaited),this.knowsWithheld=!!e.knows_withheld,this.dialogs=
!!e.knows_dialogs,this.knowsTerms=!!e.knows_terms,this.knowsTerms||this.learnTerms(!1),this.#i(!!e.knows_tags)}hasTerms(){
return this.up&&!!this.ledger.account.terms}catchesUp(){return this.v2&&this.hasTerms()}awaitsTerms(){return this.dialogs&&
!this.toldOfTerms&&!this.ledger.account.terms}learnTerms(e,t=!1){let{account:i}=this.ledger,r=e&&this.knowsTerms;if(this.
toldOfTerms=!0,!!i.terms!==r&&(i.terms=r,this.ledger.storeAccount(),!!r)){(i.token||t)&&this.relist();for(let n of this.
ledger.timelines.values())n.intervals.length===0||n.timerSeconds!==void 0||this.ledger.isFeed(n.id)||(this.ledger.change(
n.id).termless=n.complete,n.unsummed=n.intervals,n.views.void=[])}}awaitsSync(){return this.hasTerms()&&this.dialogs&&!this.
compared}doubtOutcome(e){!Ut(e)||!this.hasTerms()||(this.compared=!1,this.resync())}attempt(e,t){this.hasTerms()&&(e.attempted=
t,this.attempting.push(e.id),this.ledger.save(e))}#t(e){this.doubtOutcome(e);for(let t of this.attempting.splice(0)){let i=this.
ledger.change(t);i&&!Ut(e)&&(i.attempted=void 0)}}async takeAnswer(e){let t=this.waiting.get(h(e.id));this.waiting.delete(
h(e.id)),this.answered||=!!t,await t?.(e)}hasWholeInbox(){let e=this.ledger.timelines.get(this.ledger.inbox);return this.
live&&(e.announced<=e.complete||e.refused)}ask(e,t,i){let{grants:r}=this;this.busy.add(e),this.waiting.set(++this.lastId,
async o=>{this.busy.delete(e),e==="ack read"&&this.#t(o.problem),await i(o),this.grants!==r&&this.ledger.endRefusals()});
let n=this.acceptsWithheld&&(t.sync??t.read)&&{accept_withheld:!0};return this.ledger.out.frames.push({id:String(this.lastId),
...t,...n}),String(this.lastId)}updateDialog(e,t,i){let{turn:r,id:n}=e,o={user:this.ledger.config.user,partial_success:!0,
updates:[{timeline:n,...t}]};this.ask("ack read",{update_dialogs:o},async({update_dialogs:a,problem:d})=>{let l=d?.title??
a?.failed?.[0]?.error?.reason;Ye(d)?this.tagsAt=this.ledger.now+6e4:!a&&I(d)?this.pauseOutbox(d):e.turn===r&&(this.ledger.
change(n),l?this.ledger.emit({kind:"refused",timeline:n,reason:l}):e.threads&&!e.left&&this.resync(),await i(l))})}fence(){
let{account:e,out:{frames:[t]}}=this.ledger;if(!this.v2||!t||this.fencedBy===e.history)return;this.fencedBy=e.history;let i=Qs(
e);i&&(t.history=i)}reportWithin(e){this.progress.reportAt=Math.min(this.progress.reportAt,this.ledger.now+e)}reportAround(e){
this.reportWithin(e+this.#e)}spread(){this.#e=Rd(this.ledger.reader)}wasHeldBack(e){return this.v2&&(e?.title===mi||e?.title===
"HISTORY_CHANGED")}recover(e){this.greeted&&=e?.title!=="HISTORY_CHANGED",this.pause(e)}pause(e){if(!(e?.title===mi&&e.retry_after_millis===
void 0)){if(e?.title==="WITHHELD"&&this.knowsWithheld&&!this.acceptsWithheld){this.acceptsWithheld=!0;return}this.pausedUntil=
Math.max(this.pausedUntil,this.ledger.now+(e?.retry_after_millis||1e3))}}pauseOutbox(e){if(e?.title!=="RATE_LIMITED"&&e?.
title!=="CHECK_UNAVAILABLE")return this.pause(e);let t=this.ledger.now+(e.retry_after_millis||1e3);this.outboxPausedUntil=
Math.max(this.outboxPausedUntil,t)}failedFor(e,t){if(t?.title==="DIVERGED")te(e);else if(t?.title==="HISTORY_CHANGED"||I(
t))this.recover(t);else return this.ledger.emit({kind:"refused",timeline:e.id,reason:t?.title??""}),!0;return!1}relist(){
this.ledger.setToken(),this.listed=!1}resync(){this.changed=!0}setMissed(e){e&&this.relist(),!!this.ledger.account.missed!==
e&&(this.ledger.account.missed=e,this.ledger.storeAccount())}setForgotten(e,t){let i=this.ledger.account.forgotten??[];t!==
i.includes(e)&&(t?i.length<Lo?this.ledger.account.forgotten=[...i,e]:this.relist():this.ledger.account.forgotten=i.filter(
r=>r!==e),this.ledger.storeAccount())}doubtCursors(){this.listed&&=this.dialogs}unfollow(e){e.subscribed&&this.up&&this.
unfollowed.push(e.id),e.subscribed=!1}hasTags(){return this.up&&this.knowsTags&&this.ledger.now>=this.tagsAt}#i(e){this.
knowsTags=e,!!this.ledger.account.mentions!==e&&(this.ledger.account.mentions=e,this.ledger.storeAccount(),e&&this.relist())}};var Ou=200,Yr=256,Qr=class{constructor(e,t,i){this.ledger=e;this.link=t;this.stream=i}#e;reset(){this.#e=void 0}#t(e,t){
let i=this.ledger.timelines.get(e);return i?.unread===0&&!i.markedUnread&&Eo(i,i.read,Math.min(t,ct(i)))?void 0:this.ledger.
change(e)}markRead(e,t){let i=this.#t(e,t);if(!i)return;let r=Math.min(t,ct(i));i.mainOnly&&r>Math.max(i.threads?.read??
i.readAcked,i.unsentRead??0)&&(i.unreadReplies&&this.link.reportWithin(et.awaited),i.unsentRead=r,i.freshRead=!0),this.#i(
i,t)}markMainRead(e,t){let i=this.#t(e,t);i&&(Sr(i),this.#i(i,t))}holdsRead(e){return!!e.mainOnly&&this.link.awaitsTerms()||
qe(e)&&this.link.awaitsSync()}readMarks(e){e.freshRead=!1;let t=e.read>e.readAcked?e.read:0,i=Math.max(e.unsentRead??0,e.
mainOnly&&this.link.hasTerms()?0:t);return{...i>0&&{read_seq_id:String(i)},...t>i&&{main_read_seq_id:String(t)}}}#i(e,t){
Math.min(t,ct(e))<=e.read||((e.unread>0||e.stale)&&this.link.reportWithin(et.awaited),e.read=Math.min(t,ct(e)),e.freshRead=
!0,e.uncounted=!0,Do(e))}owesStored(e){return Eo(e,e.delivered,e.complete)?!1:!q(e)&&!e.unackable&&e.complete>e.delivered&&
this.ledger.acknowledges(e.id)}async clear(e,t){let i=Math.max(e.complete,u(e.newest),e.unreadThreads?.[0]?.last??0)+1;(i>
e.floor||e.dropped)&&(e.cleared=i,e.clearedTo=i,Do(e),await this.stream.raiseFloor(e,i)),t&&(e.hiddenAt=e.floor,e.hiding=
!0,e.revived=void 0)}clearsByUpdate(e){return!!(e.cleared??e.hiding)&&(!!e.left||!!e.role&&!e.rewound&&this.link.hasTerms())}sendClear(e){
let t=e.cleared??0,i=e.hiding?e.hiddenAt??0:0;this.link.updateDialog(e,{floor_seq_id:String(t),hide_before_seq_id:String(
i)},r=>{!e.left&&!r&&(this.#n(e.id),e.hiding&&e.announced>=e.hiddenAt&&this.link.resync()),!e.left&&r&&r!=="PERMISSION_D\
ENIED"&&te(e),e.unackable=e.left?r==="PERMISSION_DENIED"&&!e.leftAt:!!r,!e.unackable&&(t>=(e.cleared??0)&&(e.cleared=void 0),
i>=(e.hiddenAt??0)&&(e.hiding=void 0))})}takeHidden({timeline:e="",floor_seq_id:t}){let i=this.ledger.timelines.get(e);i&&
h(t)>(i.hiddenAt??0)&&(this.ledger.change(e).hiddenAt=h(t))}async takeReceipt(e){let t=e.receipt;if(t.reader===this.ledger.
hiddenReader())return this.takeHidden(t);if(t.reader===this.ledger.config.user){let i=this.ledger.change(t.timeline),r=h(
t.read_seq_id);i&&(r<i.readAcked||i.movedBack&&r>i.read)&&(i.stale=!0,i.overtaken=!0),i?await this.takeMarks(i,r,h(t.floor_seq_id)):
this.link.doubtCursors()}this.ledger.emit({kind:"news",frame:e})}async takeMarks(e,t,i){e.rewound||(e.readAcked=Math.max(
e.readAcked,t),t>e.read&&(e.read=t,e.uncounted=!0,e.overtaken=!0)),await this.stream.raiseFloor(e,i)}ack(e,t){let{user:i}=this.
ledger.config,r={"ack stored":this.ledger.reader,"ack read":i,hide:this.ledger.hiddenReader()}[e],n=e==="ack read"&&!!t[0].
rewound,o=t.filter(c=>e!=="ack read"||!!c.rewound===n).slice(0,Yr),a=o.map(c=>({t:c,turn:c.turn,item:this.#s(c,e),rewind:n}));
for(let c of n?o:[])this.link.attempt(c,{unreadFrom:c.read+1});let d=a.map(({item:c})=>c),l={reader:r,partial_success:!0,
items:d,...n&&{rewind:n}};this.link.ask(e==="hide"?"ack read":e,{ack:l},c=>{if(!c.ack&&(e!=="hide"||I(c.problem)))return this.
link.pause(c.problem);for(let m of a)this.answered(e,m,c.ack?.failed)})}#s(e,t){return t==="ack stored"?{timeline:e.id,delivered_seq_id:String(
e.complete)}:t==="hide"?{timeline:e.id,floor_seq_id:String(e.hiddenAt)}:e.rewound?{timeline:e.id,read_seq_id:String(e.read)}:
{timeline:e.id,...this.readMarks(e),...e.cleared&&{floor_seq_id:String(e.cleared)}}}answered(e,{t,turn:i,item:r,rewind:n=!1},o){
let a=o?.find(({timeline:d})=>d===t.id);if(e!=="ack stored"&&this.link.dialogs&&!a&&this.#n(t.id),t.turn===i){if(this.ledger.
change(t.id),a)t.unackable||=a.error?.reason!=="TIMELINE_NOT_FOUND",a.error?.reason!=="PERMISSION_DENIED"&&te(t);else if(!t.
unackable){Su(t,e,r,n),n&&this.link.hasTerms()&&this.#r(t);let d=t.threads?.unread&&(r.read_seq_id??r.floor_seq_id);e===
"ack read"&&t.threads&&(n||d)&&this.link.resync()}}}#r(e){e.lowers?e.dialog={...e.dialog,rewinds:(e.dialog?.rewinds??0)+
1}:this.link.resync(),e.lowers=!1}#n(e){let t=this.ledger.change(e);!t||!this.ledger.mayHaveDialog(e)||(t.uncounted=!0,(!t.
dialog?.exists||t.dialog.markedUnread&&t.unsent?.markedUnread===void 0)&&this.link.resync())}isAckDue(){return this.#e??=
this.ledger.now+Ou,this.ledger.isDue(this.#e)?(this.#e=void 0,!0):!1}};function Cd(s,e){e>s.read||(s.read=e-1,s.lowers=e<=
s.readAcked,s.readAcked=Math.min(s.readAcked,s.read),s.unsentRead&&=Math.min(s.unsentRead,s.read)||void 0,s.rewound=!0,Mi(
s,{unreadFrom:e}),s.uncounted=!0)}function Su(s,e,t,i){let r=h(t.read_seq_id),n=h(t.floor_seq_id);e==="ack stored"?s.delivered=
Math.max(s.delivered,Math.min(h(t.delivered_seq_id),s.complete)):e==="hide"?n>=(s.hiddenAt??0)&&(s.hiding=void 0):(s.readAcked=
Math.max(s.readAcked,Math.min(Math.max(r,h(t.main_read_seq_id)),s.read)),!i&&r>=(s.unsentRead??0)&&(s.unsentRead=void 0),
!i&&s.threads&&r>s.threads.read&&(s.threads={...s.threads,read:r}),i&&r<=s.read&&(s.rewound=void 0,s.movedBack=!0,s.readAcked=
r),n>=(s.cleared??0)&&(s.cleared=void 0))}var Pu=64,Dd=32,Ru=1e4,Xr=class{constructor(e,t,i){this.ledger=e;this.link=t;this.marks=i}#e=0;#t=[];#i=!1;reset(){this.#e=
0,this.#t=[],this.#i=!1}carriesRead(e){return this.marks.holdsRead(e)?!1:this.link.v2&&e.doubt===T.NoDoubt&&qe(e)&&!e.rewound&&
!e.cleared}flush(e){this.link.reportWithin(0),this.#i||=e}awaitsConfirmation(){return this.link.up&&this.#t.length>0&&(this.#i||
this.link.busy.has("confirm"))}report(e=[]){let{now:t,out:{frames:i}}=this.ledger,r=e.flatMap(m=>this.#n(m)??[]),n=t>=(this.#t[0]?.
askAt??1/0),o=this.#i||n||e.some(m=>this.#r(m));this.link.reportAround(et.idle);let a=r.length>0&&this.#s(o||i.length>0),
d=a?this.#o(r.slice(0,Yr)):{};(a||r.length===0)&&(this.link.progress=new Bi);let l=a&&r.length>Yr;l&&this.link.reportWithin(
0);let c=this.#a(o||l);if(c&&i.length===0)return this.#d(d);a&&i.unshift(d),c&&this.#d({})}#s(e){let{unreported:t,reportAt:i}=this.
link.progress;return this.#t.length>=Dd?!1:e||t>=Pu||this.ledger.isDue(i)}#r(e){let i=this.link.dialogs&&this.ledger.mayHaveDialog(
e.id)&&(!e.dialog?.exists||!!e.dialog.markedUnread);return this.carriesRead(e)&&(e.stale||!!e.unsent||i||!!(e.unsentRead&&
e.threads?.unread))}#n(e){let t=this.#t.flatMap(o=>o.marks.get(e)??[]).filter(o=>o.turn===e.turn),i=(o,a)=>t.every(d=>h(
d.item[o])<a),r={};this.marks.owesStored(e)&&i("delivered_seq_id",e.complete)&&(r.delivered_seq_id=String(e.complete));let n=this.
carriesRead(e)?this.marks.readMarks(e):{};for(let o of["read_seq_id","main_read_seq_id"])n[o]&&i(o,h(n[o]))&&(r[o]=n[o]);
return Object.keys(r).length>0?{t:e,turn:e.turn,item:r}:void 0}#o(e){let t=++this.#e,i=this.ledger.now+Ru;this.#t.push({
number:t,askAt:i,marks:new Map(e.map(n=>[n.t,n]))});let r=e.map(({t:n,item:{delivered_seq_id:o,...a}})=>({timeline:n.id,
stored_seq_id:o,...a}));return{report:{number:String(t),marks:r}}}#a(e){if(this.link.busy.has("confirm"))return!1;this.#i=
!1;let[t]=this.#t;return!!t&&(e||this.#t.length>=Dd||this.ledger.isDue(t.askAt))}#d(e){this.link.ask("confirm",e,t=>{t.done||
this.link.pause(t.problem)})}takeFailure(e){let t=this.#t.find(i=>i.number===h(e.number));t&&(t.failed=e,e.problem&&(this.#t=
this.#t.filter(i=>i!==t),this.link.reportWithin(0),this.link.doubtOutcome(e.problem),this.link.recover(e.problem)))}takeConfirmation(e){
for(;this.#t[0]&&this.#t[0].number<=e;){let{marks:t,failed:i}=this.#t.shift();for(let r of t.values())r.item.delivered_seq_id&&
this.marks.answered("ack stored",r,i?.stored),(r.item.read_seq_id??r.item.main_read_seq_id)&&this.marks.answered("ack re\
ad",r,i?.read)}}};var Zr=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}markTagRead(e,t,i){let r=this.ledger.timelines.get(
e);if(!r||r.left||!this.ledger.mayHaveDialog(e))return;let n=Math.min(i,r.complete),o=xe(t)?0:ee(r,{tag:t}).count?.read??
0;n<=Math.max(Ti(r,t),r.views.sentMarks.get(t)??0,o)||(us(r,a=>a.tag!==t),this.ledger.change(e).unsentTags=[...r.unsentTags??
[],{tag:t,read:n}])}sendTagMarks(e){let t=e.unsentTags.slice(0,Qi),i=t.map(({tag:r,read:n})=>({tag:r,read_seq_id:String(
n)}));this.link.updateDialog(e,{read_tags:i},r=>this.#e(e,t,r))}async#e(e,t,i){if(i==="PERMISSION_DENIED"){e.unsettable=
!0;return}for(let{tag:r,read:n}of t){e.views.sentMarks.set(r,n),i||Pr(e,xe(r),n),await this.index.changeSummary(e,xe(r),
async a=>{a.replies=await this.index.shownCount(e,r,a.replies)});let o=ee(e,{tag:r});o.count?.count&&this.index.storeSelection(
e,{...o,count:await this.index.shownCount(e,r,o.count)})}us(e,r=>!t.includes(r)),_t(e)}};var ks=s=>s.target||st(s);async function xs(s,e,t){if(!ks(t)||t.targetId||t.reason===J)return;let i=await s.shown(e,ks(t));
i&&(t.targetId=i.message_id)}function Ad(s,e){if(s.target===0){s.attributes=ii(s.attributes,u(e));return}s.target=u(e),s.
expectedRevision&&=0,L(e)&&s.kind==="edit"&&(s.attributes=ii(s.attributes,L(e)))}var Wo=s=>!!(s.expiresAt||s.timerSeconds);function Ed(s,e){wt(e)&&s.dialog?.exists&&(e.timerSeconds??=s.timerSeconds||void 0)}
function Ld(s,e){return s.expiresAt?{expires_at:s.expiresAt}:s.timerSeconds||e?{timer_seconds:s.timerSeconds}:{}}function Wi(s,e){
e&&(s.expiresAt=e,s.expiresMillis=Ci(s.expiresMillis,C(e)))}function Id({append:s,echo:e},t){let i=s?.server_time;return!i||
t.expiresAt||!t.timerSeconds?e?.expires_at:new Date(C(i)+1e3*t.timerSeconds).toISOString().slice(0,19)+i.slice(19)}function qd(s,e,t){
!wt(e)||t.expires_at||(u(t)>(s.termless??0)&&s.timerSeconds!==void 0?e.timerSeconds=0:e.timerSeconds=ri(s)||void 0)}var Cu=63,jd=(s,e)=>s.expectedRevision!==void 0&&s.timeline===e.timeline&&s.target===e.target,en=class{constructor(e){this.
ledger=e;this.operations=[];this.found=new Set;this.#e=!1}#e;async load(){this.operations=await oe(this.ledger.store,"o",
"p");for(let e of this.operations){if(!this.ledger.timelines.has(e.timeline))throw xt("an operation lacks its timeline");
this.found.add(e),e.state==="sending"&&Object.assign(e,{state:"unknown",maybe:!0})}}takeMuteChange(){let e=this.#e;return this.#e=
!1,e}operation(e,t){return this.operations.find(i=>i.timeline===e&&i.id===t)}async latest({timeline:e,target:t=0}){let i=this.
ledger.timelines.get(e),r=i&&await this.ledger.shown(i,t);return r&&ns(r,this.operations)}nextOrder(){return(this.operations.
at(-1)?.order??0)+1}enqueue(e){let{kind:t,id:i,timeline:r,target:n=0,type:o="",payload:a="",attributes:d,clientTime:l=""}=e,
{expectedRevision:c,timerSeconds:m,expiresAt:g,expiresMillis:v,targetId:x}=e,j={kind:t,id:i,timeline:r,target:n,type:o,payload:a,
attributes:{...d},clientTime:l,order:this.nextOrder(),state:"queued",seqId:0,reason:"",attempts:0,sinceMillis:this.ledger.
now,maybe:!1,...U({expectedRevision:c,timerSeconds:m,expiresAt:g,expiresMillis:v,targetId:x})};return t==="leave"&&(j.joinedMillis=
this.ledger.timelines.get(r).dialog?.joinedMillis??0),this.operations.push(j),this.setState(j,"queued"),j}storeOperation(e){
this.ledger.batch.puts.set(wo(e.order),JSON.stringify(e))}setState(e,t){if(e.state=t,t==="sent"&&this.#n(e),t==="sent"&&
Ke(e)){let i=lt(this.ledger.timelines.get(e.timeline),this.ledger.clusterMillis());e.expiresMillis=Ci(i,C(e.expiresAt)),
e.expiresMillis||delete e.expiresMillis}this.#o(e),this.storeOperation(e),this.ledger.emit({kind:"outbox",timeline:e.timeline,
operation:{...e}})}requeue(e){return this.setState(e,e.maybe?"unknown":"queued")}end(e,t){e.reason=t,this.setState(e,e.maybe?
"unknown":"rejected")}remove(e){this.operations=this.operations.filter(t=>t!==e),this.found.delete(e),e.state!=="sent"&&
this.#o(e),this.ledger.deleteKey(wo(e.order)),this.ledger.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}discard(e){
e.state==="sending"&&(e.state="unknown"),this.remove(e)}async echo(e,t){let i=this.operation(e.id,t.message_id);i&&i.state!==
"sent"&&(i.maybe||i.state==="sending")&&t.sender===(i.sender??this.ledger.reader)&&await Du(i,t)&&(i.seqId=u(t),i.reason=
"",delete i.detail,Ke(i)&&Ho(e),this.setState(i,"sent")),this.forgetSent(e),i?.seqId===u(t)&&this.operations.includes(i)&&
this.remove(i),this.#t(e,t)}#t(e,t){this.#i(e,t);for(let i of this.operations)!i.adrift||i.timeline!==e.id||i.targetId!==
t.message_id||(delete i.adrift,Ad(i,t),i.reason===J?this.revive(i):this.setState(i,i.state))}#i(e,t){let i=this.operation(
e.id,t.message_id);i?.reason!==Ve||i.sender!==t.sender||(i.seqId=u(t),this.finish(i))}finish(e){e.reason="",delete e.detail,
this.setState(e,"sent"),this.remove(e)}endLeaves(e,t){for(let i of this.operations)i.kind!=="leave"||i.timeline!==e||(i.
joinedMillis??0)>t||(i.reason||this.ledger.setQuit(e,!0),this.finish(i))}takeJoin(e,t,i){for(let r of this.operations){let n=(r.
joinedMillis??0)<t&&(r.joinedMillis||i);r.kind!=="leave"||r.timeline!==e||!n||(r.joinedMillis=t,r.reason||t<=this.ledger.
clusterMillis(r.sinceMillis)?this.storeOperation(r):r.maybe||r.state==="sending"?this.finish(r):this.end(r,ze))}}forgetSent(e){
for(let t of this.operations){let{seqId:i}=t;if(t.timeline!==e.id||t.state!=="sent"||i>e.complete)continue;Ke(t)&&i>=$(e)&&
!w(e.intervals,i)?Ze(e,f(i,wt(t)?i+Cu:i)):this.remove(t)}}awaitsEcho(e){return this.operations.some(t=>t.timeline===e.id&&
t.state==="sent")}dropSent(e){for(let t of this.operations)t.timeline!==e.id||t.state!=="sent"||(wt(t)&&(t.reason="LEFT"),
this.remove(t))}resendSent(){for(let e of this.operations)e.state==="sent"&&(e.seqId=0,e.maybe=!0,this.requeue(e))}disconnect(){
for(let e of this.operations)e.state==="sending"&&(e.maybe=!0,this.requeue(e));for(let e of this.operations)e.state==="s\
ent"&&this.forgetSent(this.ledger.timelines.get(e.timeline))}expire(){let{maxAttempts:e=0,maxAgeMillis:t=0}=this.ledger.
config;for(let i of this.operations.filter(_e)){let r=i.sinceMillis+t;e>0&&i.attempts>=e||t>0&&this.ledger.now>=r?this.end(
i,"GAVE_UP"):t>0&&this.ledger.wakeAt(r)}}async retry(e,t){let i=this.operation(e,t);if(i?.reason){if(i.reason===J)return Oi(
this.ledger,e,J);i.reason===Ns&&(i.expectedRevision=await this.#r(i)),delete i.restored,this.found.delete(i),this.revive(
i)}}revive(e){delete e.detail,this.requeue(Object.assign(e,{reason:"",attempts:0,sinceMillis:this.ledger.now}))}async prepare(e,t){
let{kind:i,id:r,timeline:n,target:o,type:a,payload:d,attributes:l,clientTime:c,expectedRevision:m}=t,g={kind:i,id:r,timeline:n,
target:o,type:a,payload:d,attributes:l,clientTime:c,expectedRevision:m};return g.timerSeconds=t.timerSeconds??void 0,await xs(
this.ledger,e,g),Ed(e,g),i==="edit"&&await this.#s(e,g),g}async#s(e,t){let i=await this.ledger.shown(e,t.target);i?.silent&&
(t.attributes={[rt]:"",...t.attributes});let r=this.operations.filter(o=>o.kind==="edit"&&o.timeline===t.timeline&&o.target===
t.target&&!o.reason);t.attributes={[Ce]:(r.at(-1)??i)?.attributes?.[Ce]??"",...t.attributes},se(t).length===0&&delete t.
attributes[Ce];let n=h(i?.thread_seq_id);n&&!L(t)&&(t.attributes=ii(t.attributes,n)),Wi(t,i?.expires_at),this.ledger.config.
overwritingEdits||(t.expectedRevision??=await this.#r(t))}async#r(e){let t=await this.ledger.shown(this.ledger.timelines.
get(e.timeline),e.target),i=this.operations.filter(r=>r.state==="sent"&&jd(r,e));return t&&Math.max(h(t.revision?.revision),
...i.map(r=>r.expectedRevision+1))}#n(e){for(let t of this.operations)!jd(e,t)||t.order<=e.order||t.state!=="queued"||t.
expectedRevision===e.expectedRevision&&(t.expectedRevision++,this.storeOperation(t))}queuedMute(e){let t=i=>!i.reason&&i.
state!=="sent"&&this.ledger.mutedBy(i)===e;return this.operations.filter(t).map(wi).at(-1)}#o(e){let t=this.ledger.mutedBy(
e);!t||e.state==="sending"||(this.#e=!0,e.state==="sent"&&(t.dialog?.exists?!e.maybe:!this.ledger.account.token)&&(this.
ledger.change(t.id).dialog=fe(t.dialog,wi(e))))}};async function Du(s,e){if(s.target!==u(e.revises))return!1;let t=ae({sender:e.
sender,client_time:s.clientTime},s),i=s.attributes?.[Bt]===void 0?Z(e):e;return s.kind!=="append"||await dt(i)===await dt(
t)}function Ho(s){s.audience?.outdated||(s.audience={...s.audience,outdated:!0})}var Au=400,tn=s=>!!(s.role||s.left||s.audience?.exists),sn=class{constructor(e,t,i){this.ledger=e;this.link=t;this.outbox=
i}#e=new Map;#t;countWrites(e,t){let i=(this.#e.get(e)??0)+t;i>0?this.#e.set(e,i):this.#e.delete(e)}disconnect(){this.#e.
clear()}wrote(e,{append:t,revise:i}){this.link.v2&&this.#t===e&&(this.#t=void 0);let r=e.audience??{},n=h((t??i)?.participants_version),
o=n?"participants":"version",a=n||(t?.inboxes?h(t.recipients_version):0);if(n&&(this.link.hashes=!0),a>0&&a!==r[o]){this.
ledger.change(e.id).audience={exists:!0,[o]:a,outdated:!0};return}let d=a===0||!r.hash;d!==!!r.outdated&&(this.ledger.change(
e.id).audience={...r,outdated:d})}needsAudience(e){return this.link.modern?tn(e)&&e.audience?.outdated&&!e.audience.tooMany&&
!this.#e.has(e)?!0:this.outbox.operations.some(t=>t.timeline===e.id&&oi(t)):!1}askAudience(e){let{turn:t}=e;this.#t=e;let i={
list_participants:{timeline:e.id,page_size:Au}};this.link.hashes&&(i.accept_hash=!0),this.link.ask("audience",i,async({list_participants:r,
participants_hash:n,problem:o})=>{!r&&I(o)?(this.link.greeted=!1,this.link.pause(o)):e.turn===t&&e.doubt!==T.Restored&&this.#i(
this.ledger.change(e.id),n||await Eu(r),r)})}#i(e,t,i){let r=this.outbox.operations.filter(o=>o.timeline===e.id&&oi(o)),
n=e.audience?.hash?e.audience.hash===t:!r.some(o=>o.maybe);for(let o of r)delete o.restored,n?this.outbox.storeOperation(
o):this.outbox.end(o,ni);e.audience={...e.audience,hash:t,tooMany:!t,outdated:this.#e.has(e)||this.#t!==e},i&&(e.audience.
participants=h(i.conversation?.version)),h(i?.conversation?.count)>0&&!i?.conversation?.fan_out&&(e.audience.version=0)}doubtAudiences(){
for(let e of this.outbox.operations){let t=this.ledger.timelines.get(e.timeline);if(e.adrift&&e.reason===J&&this.outbox.
revive(e),!Ke(e)||e.reason||!tn(t))continue;let i=this.link.v2&&e.kind==="append";(e.maybe||e.state==="sending"&&!i)&&Ho(
t),e.restored=!0,this.outbox.storeOperation(e)}for(let e of this.ledger.timelines.values())e.audience&&={exists:!!e.audience.
exists,hash:!e.audience.outdated&&e.audience.hash||""}}};async function Eu(s){if(!s||s.next_page_token)return"";let e=(s.
participants??[]).map(t=>`${t.user} ${h(t.first_seq_id)} ${C(t.joined_at)}
`);return Ri(e.join("")||String(h(s.recipients_version)))}var rn=(s,e)=>D(e?.sender)===s.config.user,nn=class{constructor(e,t,i,r,n){this.ledger=e;this.outbox=t;this.t=i;this.equal=
r;this.first=n;this.recalls=[];this.writes=[];this.#e=new Map;this.#t=new Map}#e;#t;async takeEntry(e){let{t}=this,i=u(e.
revises);this.#e.set(u(e),e),this.#t.has(i)||this.#t.set(i,h(e.revises.revision)-1),!(!e.revises.redacted||!rn(this.ledger,
e)||i<this.first||w(t.intervals,i))&&this.recalls.push({...await on(this.ledger,t,i),reason:i>this.equal?J:""})}async takeMessage(e){
let{t,equal:i}=this,r=u(e),n=this.#e.get(u(e.revision)),o=rn(this.ledger,e)&&B(e);if(o&&(this.writes=this.writes.filter(
x=>st(x)!==o.target||B(x)?.key!==o.key)),r<=i&&u(e.revision)<=i||e.revision?.expired)return;if(e.revision?.redacted){if(!rn(
this.ledger,e)&&!rn(this.ledger,n))return;r<=i?this.recalls.push(await on(this.ledger,t,r)):this.#i(e);return}let{type:a,
payload:d,attributes:l}=e,c=lt(t,C(e.server_time)),m={kind:"append",id:e.message_id,timeline:t.id,type:a,payload:d,attributes:l,
maybe:!0,restored:tn(t),expiresMillis:c};Wi(m,e.expires_at);let{sender:g="",message_id:v}=(r>i?e:n)??{};if(g!==this.ledger.
reader){if(!this.ledger.account.former?.includes(g))return;m.sender=g,m.reason=Ve}if(r>i)qd(t,m,e),this.writes.push({...m,
clientTime:e.client_time});else{let x=this.ledger.config.overwritingEdits?void 0:this.#t.get(r)??0;this.writes.push({...m,
kind:"edit",id:v,target:r,expectedRevision:x})}}#i(e){this.writes=this.writes.filter(t=>t.id!==e.message_id),e.sender!==
this.ledger.reader&&(this.t.recalled=fs(this.t.recalled,e.message_id))}async adapt(e){let{equal:t}=this,i=await this.ledger.
get(this.t,e.target);if(!i||e.reason===J||e.reason===Ve)return;if(e.target>t&&e.kind==="recall")return this.#i(i),this.outbox.
remove(e);if(e.reason)return;let r=this.writes.find(o=>o.target===e.target||o.kind==="append"&&o.id===i.message_id),n=this.#t.
get(e.target);if(e.target>t&&r&&r.reason!==Ve)Object.assign(r,{type:e.type,payload:e.payload,attributes:e.attributes}),this.
outbox.remove(e);else if(e.target<=t&&n!==void 0){if(this.writes=this.writes.filter(o=>o!==r),e.expectedRevision===void 0)
return;e.expectedRevision=n+Math.max(0,e.expectedRevision-h(i.revision?.revision)),this.outbox.storeOperation(e)}}};async function on(s,e,t){
return{kind:"recall",id:await Ri(`${s.reader} ${s.account.history} ${t}
`),timeline:e.id,target:t,restored:!0}}var an=class{constructor(e,t){this.ledger=e;this.outbox=t}async lostOperations(e,t,i){let r=new nn(this.ledger,this.outbox,
e,t,i),n=(await this.ledger.read(e,f(Math.max(1,i)))).filter(o=>!o.source);for(let o of n)u(o)>t&&u(o.revises)>0&&await r.
takeEntry(o);for(let o of n)o.revises||await r.takeMessage(o);for(let o of this.outbox.operations)o.timeline!==e.id||o.adrift||
(await xs(this.ledger,e,o),o.target>0&&o.state!=="sending"&&o.state!=="sent"&&await r.adapt(o));for(let o of r.writes)await xs(
this.ledger,e,o),o.adrift=!!o.targetId&&ks(o)>t,!o.adrift&&st(o)>t&&(o.reason=J);return[...r.recalls,...r.writes.filter(
o=>!this.ledger.hasPassed(o.expiresMillis))]}#e(e,t){if(!e.targetId||ks(e)<=t)return this.outbox.end(e,J);e.adrift=!0,this.
outbox.storeOperation(e)}rewindOutbox(e,t){for(let i of this.outbox.operations)i.timeline!==e.id||i.state==="sending"||i.
reason===J||(i.state==="sent"?this.outbox.remove(i):i.target>t&&this.#e(i,t));this.rewindTags(e,t)}rewindTags(e,t){for(let i of this.
outbox.operations)i.timeline!==e.id||i.state==="sending"||i.reason===J||st(i)>t&&this.#e(i,t);us(e,i=>i.read<=t),Gt(e,i=>i.
root<=t),e.expired=e.expiredMillis=void 0,e.termless&&=Math.min(e.termless,t),cs(e,t),e.quietRun=void 0,this.ledger.dropSummaries(
e,f(1)),e.unsummed=e.intervals}repeat(e,t,i=""){let r=this.outbox.operations.filter(n=>n.timeline===e.id&&_e(n)&&t.length>
0);for(let n of t){if(this.outbox.operation(e.id,n.id))continue;let o=this.outbox.enqueue(n);o.maybe=!!n.maybe,n.sender&&
(o.sender=n.sender),n.adrift&&(o.adrift=!0),n.restored&&(o.restored=!0),n.reason||i?this.outbox.end(o,n.reason||i):this.
outbox.requeue(o)}for(let n of r){let o=this.outbox.nextOrder();this.outbox.remove(n),n.order=o,this.outbox.operations.push(
n),this.outbox.requeue(n)}}async recallAgain(e,t){e.recalled?.includes(t.message_id)&&(e.recalled=Cr(e.recalled,t.message_id),
t.revision?.redacted||this.repeat(e,[await on(this.ledger,e,u(t))]))}async leaveAgain(){for(let e of this.ledger.account.
quit??[])if(this.ledger.timelines.get(e)?.listed){if(this.ledger.account.missed)this.ledger.setQuit(e,!1);else if(this.ledger.
account.restored){let t=await Ri(`${this.ledger.reader} ${this.ledger.account.history}
`);this.outbox.operation(e,t)||this.outbox.enqueue({kind:"leave",id:t,timeline:e})}}this.ledger.account.restored&&(this.
ledger.account.restored=void 0,this.ledger.storeAccount())}async keepUnverified(e,t){if(!e.lostAfterMillis)return;let i=(await this.
ledger.read(e,f(1,t-1))).find(n=>C(n.server_time)>e.lostAfterMillis);if(!i)return;e.lostAfterMillis=void 0;let r=await this.
lostOperations(e,u(i)-1,1);this.repeat(e,r.filter(n=>n.kind!=="recall"),ni)}};var Lu=8,Iu=16,qu=131072,ju=8192,dn=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r}#e=new WeakMap;#t;sendOutbox(){
this.ledger.isDue(this.link.outboxPausedUntil)&&this.#i(e=>e.doubt===T.NoDoubt||e.refused||!!e.left)}sendWithHello(){if(!Qs(
this.ledger.account))return;let e=ju;this.#i((t,i)=>{let r=Et(i.payload)+X(i.type+Object.entries(i.attributes).flat().join(
"")).length;return i.kind!=="append"||i.restored||t.doubt!==T.NoDoubt||r>e?!1:(e-=r,!0)})}takeEchoed(){let e=this.#t;return this.#t=
void 0,e}#i(e){let t=this.outbox.operations.filter(r=>r.state==="sending"),i=new Set;for(let r of this.outbox.operations){
let n=this.ledger.timelines.get(r.timeline);if(!_e(r)||i.has(n))continue;let o=t.filter(a=>a.timeline===n.id).at(-1);if(!this.#s(
r,o)||!e(n,r))i.add(n);else if(this.#o(r))this.outbox.end(r,"UNSUPPORTED");else if(oi(r)&&(n.left||n.refused||!this.link.
modern))this.outbox.end(r,ni);else if(oi(r)||r.adrift&&this.#r(r)||this.#n(r))i.add(n);else if(r.adrift)this.outbox.end(
r,J);else{if(!this.#a(t,r))return;t.push(r),this.#d(n,r,o)}}}#s(e,t){return!t||this.link.v2&&e.kind==="append"&&t.kind===
"append"&&t.order<e.order}#r(e){let t=this.outbox.operation(e.timeline,e.targetId);return!!t&&!t.reason&&(t.order<e.order||
!_e(t))}#n(e){return e.kind==="leave"&&(!this.link.hasWholeInbox()||this.link.awaitsSync())}#o(e){return!this.link.knowsTerms&&
e.kind==="append"&&Wo(e)?!0:e.kind==="leave"&&!this.link.modern||!this.link.knowsTags&&!!B(e)}#a(e,t){let i=e.reduce((r,n)=>r+
Et(n.payload),Et(t.payload));return e.length>0&&i>qu?!1:e.length<(this.link.v2?Iu:Lu)}#d(e,t,i){t.attempts++,this.outbox.
setState(t,"sending"),Ke(t)&&this.audiences.countWrites(e,1);let r=this.#l(t);i&&(r.after=this.#e.get(i)),this.link.v2&&
r.append&&(r.accept_echo=!0);let n=this.link.ask("outbox",r,o=>{o.echo&&r.accept_echo&&(this.#t=Fu(this.ledger.inbox,r.append,
o));let a=this.ledger.timelines.get(e.id)!==e;Ke(t)&&!a&&(this.audiences.countWrites(e,-1),this.ledger.pending.add(e),o.
problem||this.audiences.wrote(e,o)),this.#u(t,o)});this.#e.set(t,n)}#l(e){if(e.kind==="leave")return{set_participants:{timeline:e.
timeline,remove:[this.ledger.config.user]}};let t={timeline:e.timeline,message_id:e.id,sender:e.sender??this.ledger.reader},
i={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append"){let o=e.clientTime&&{client_time:e.clientTime},
a=Ld(e,this.link.hasTerms());return{append:{...t,...i,...o,...a,fan_out:{recipients:!0}}}}let r=e.kind==="edit"?{content:i}:
{redact:!0},n=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{...t,seq_id:String(
e.target),...r,...n}}}#u(e,t){let{append:i,revise:r,set_participants:n,problem:o}=t;if(e.state!=="sending")return;let a=u(
i??r),d=Ye(o)&&(se(e).length>0||Wo(e));if(n)this.ledger.setQuit(e.timeline,!0),this.outbox.finish(e);else if(Uu(e,o))this.
outbox.remove(e);else if(a>0){let l=this.ledger.change(e.timeline);e.seqId=a,l.announced=Math.max(l.announced,a),Wi(e,Id(
t,e)),this.outbox.setState(e,"sent"),this.outbox.forgetSent(l)}else this.link.wasHeldBack(o)?(e.attempts--,this.link.recover(
o),this.outbox.requeue(e)):I(o)&&!d?(e.maybe||=!o||Ut(o),e.kind==="leave"&&this.link.doubtOutcome(o),this.link.pauseOutbox(
o),this.outbox.requeue(e)):(e.maybe&&=o?.title!=="MESSAGE_ID_CONFLICT"&&o?.title!==Ns,o?.detail&&(e.detail=o.detail),this.
outbox.end(e,o?.title??""))}};function Uu(s,e){return s.kind==="append"?!!s.expiresAt&&e?.title==="REDACTED":!!s.restored&&
s.kind==="recall"&&(e?.title==="REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}function Fu(s,e,{append:t,echo:i={}}){let{fan_out:r,
timer_seconds:n,expires_at:o,...a}=e,{seq_id:d,server_time:l,digest:c}=t??{},m=hs({...a,seq_id:d,server_time:l,digest:c,
silent:!!i.silent},i);return h(i.inbox_seq_id)===0?m:{...m,timeline:s,seq_id:i.inbox_seq_id,digest:i.inbox_digest,server_time:i.
inbox_server_time??l,source:{timeline:m.timeline,seq_id:d,digest:c,gone:!1}}}var Nu=900,ln=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.restore=i;this.holes=r;this.resets=n;this.stream=
o}#e=new WeakMap;async#t(e){let t=new Map([[e.complete+1,await Pi(e.id)]]);e.complete>0&&e.digest&&t.set(e.complete,e.digest);
let i=e.intervals.at(-1)?.last;i&&t.set(i,(await this.ledger.get(e,i)).digest);let r=e.intervals[0]?.first??1/0;for(let d=0,
l=e.complete+1;l>r;d=Math.max(1,2*d)){l=Math.max(e.complete-d,r);let c=await this.ledger.get(e,l);c&&t.set(l,c.digest)}let n=this.#e.
get(e),o=n?await this.ledger.read(e,n):[],a=Math.floor(o.length/Nu)+1;for(let[d,l]of o.entries())(d%a===0||d===o.length-
1)&&t.set(u(l),l.digest);return[...t].sort(([d],[l])=>d-l).map(([d,l])=>({seq_id:String(d),digest:l}))}#i(e,t){let i=h(t.
equal_to_seq_id),r=Math.max(1,h(t.timeline?.first_seq_id)),n={first:Math.max(i,r),last:h(t.differs_at_seq_id)},o=this.#e.
get(e),a=n.first!==o?.first||n.last!==o.last,d=Me(e.intervals,{first:Math.max(i+1,r),last:n.last-1}),l=$o(e,t)&&a&&d.length>
0;return this.#e.set(e,l?n:void 0),l}async verify(e){let t=await this.#t(e),{announced:i,complete:r,turn:n}=e;this.link.
ask("verify",{verify:{timeline:e.id,points:t}},async({verify:o,problem:a})=>{if(e.turn!==n||this.ledger.change(e.id).complete!==
r||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e))return;let d=a?.title==="TIMELINE_NOT_FOUND";!o&&
!d&&a?.title!=="MESSAGE_NOT_FOUND"?e.refused=this.link.failedFor(e,a):(!o||!this.#i(e,o))&&await this.#s(e,o,d,i)})}async#s(e,t,i,r){
if(e.id===this.ledger.inbox&&e.doubt===T.Restored){let n=t?$o(e,t):i,o=h(t?.timeline?.first_seq_id),a=h(t?.equal_to_seq_id),
d=Math.max(a,o>=e.floor?o-1:0);await this.#o(e,a,n?d:e.complete,n)}i?await this.#n(e,r):t?await this.#r(e,t,r):await this.
stream.raiseFloor(e,e.complete+2),e.doubt===T.Restored&&(this.ledger.drop(e,f(e.complete+1)),this.restore.rewindTags(e,h(
t?.equal_to_seq_id))),e.doubt=T.NoDoubt,e.lostAfterMillis=void 0,await this.stream.drain(e)}async#r(e,t,i){let r=h(t.timeline?.
first_seq_id),n=h(t.timeline?.last_seq_id);if(e.id===this.ledger.inbox&&this.ledger.reachInbox(n),e.fromNow)return;let o=h(
t.equal_to_seq_id);if(o===0&&await this.restore.keepUnverified(e,r),e.lostAfterMillis=void 0,$o(e,t)){let a=w(e.intervals,
e.complete),d=a?a.first-1:e.complete;((e.intervals[0]?.first??1/0)<=o||e.selections&&o>0)&&(d=o);let c=Math.min(Math.max(
o,d),n);this.ledger.stats.differences++,this.ledger.emit({kind:"diverged",timeline:e.id,from:e.complete,to:c});let m=await this.
restore.lostOperations(e,o,r);await this.resets.rewind(e,o,c),this.restore.rewindOutbox(e,o),this.restore.repeat(e,m)}else
e.doubt===T.Restored&&this.restore.repeat(e,await this.restore.lostOperations(e,e.complete,r));e.complete>0&&!w(e.intervals,
e.complete)&&(e.digest=""),e.doubt===T.Restored&&(this.holes.unpark(e),await this.resets.refetchRevised(e,e.complete),Pt(
e),Bu(e,o,r),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,this.resets.beginAnew(e)),e.announced===i&&(this.
holes.unpark(e),e.announced=e.complete),e.announced=Math.max(e.announced,n),await this.stream.raiseFloor(e,r)}async#n(e,t){
await this.resets.vanished(e,t,!!e.role),e.role&&await this.stream.depart(e)}async#o(e,t,i,r){let n=C((await this.ledger.
get(e,i))?.server_time)||+r;for(let o of this.ledger.timelines.values()){let a=o.left&&o.leftAt||1/0;o.doubt!==T.Restored||
this.ledger.isFeed(o.id)||a<=t||(this.ledger.change(o.id).leftAt=void 0,n&&a>i&&(o.lostAfterMillis=Math.min(n,o.lostAfterMillis??
n)))}this.link.relist()}};function $o(s,e){let t=h(e.differs_at_seq_id);return t>0&&t<=s.complete||h(e.timeline?.last_seq_id)<
s.complete}function Bu(s,e,t){s.floor=Math.min(s.floor,Math.max(1,t)),s.clearedTo&&s.clearedTo<=e+1?(s.cleared=s.clearedTo,
s.floor=Math.max(s.floor,s.clearedTo),s.hiddenAt===s.clearedTo&&(s.hiding=!0)):s.clearedTo=void 0,s.hiddenAsked=!1,s.hiding||
(s.hiddenAt=void 0)}var Wu=9223372036854,Hu=1024,$u=100,cn=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.dialogs=r}#e=0;#t=!1;outdate(){
this.#e=0}wake(){this.#e<1/0&&this.ledger.wakeAt(Math.max(this.#e,this.ledger.now))}unsentAfter(e,t){let i=this.ledger.timelines.
get(e),r=t.mutedUntilMillis??0;y(!!i&&!i.left&&this.ledger.mayHaveDialog(e),"timeline","must be a conversation that the \
user has"),y(r===0||!!t.muted,"mutedUntilMillis","goes only with muted set to true");let n=!t.notificationLevel||t.muted===
(t.notificationLevel!=="everything");y(n,"notificationLevel","goes only with muted set to true, or to false for everythi\
ng");let o=Number.isInteger(r)&&r>=0&&r<=Wu;y(o,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");
let a=Ht(i.unsent,t);if(!U(t.attributes))return a;y(t.attributes[""]===void 0,"attributes","must not have an empty key");
let d=Object.entries(fe(i.dialog,a).attributes??{}).flat();for(let l of[d,Ud(e,a).remove_attributes])for(let c of[...l,l.
join("")])De("attributes",c,Hu);return a}replaceMute(e){let t=this.ledger.mutedBy(e);t&&(this.ledger.change(t.id).unsent=
U({...t.unsent,...vi}))}#i(e){if(e.left)return{};let t=U(fe(fe(e.dialog,this.outbox.queuedMute(e)),e.unsent),(i,r)=>!r)??
{};return t.muted&&(t.notificationLevel??="mentions"),!t.mutedUntilMillis||t.timed&&this.#t||(t.mutedUntilMillis>this.ledger.
now?this.#e=Math.min(this.#e,t.mutedUntilMillis):Object.assign(t,vi)),t}reviewMutes(){let e=this.link.up&&this.dialogs.synced;
if(!(this.ledger.now<this.#e&&e===this.#t)){this.#t=e,this.#e=1/0;for(let t of this.ledger.timelines.values())Po(this.#i(
t),t)||this.ledger.change(t.id)}}settleDialog(e){let{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,markedUnread:o,
attributes:a,direct:d,hiddenBefore:l=0}=this.#i(e);Object.assign(e,{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,
markedUnread:o,direct:d});let c=U(a);JSON.stringify(c)!==JSON.stringify(e.dialogAttributes)&&(e.dialogAttributes=c),e.listed||=
this.ledger.isSynced(e)&&!e.left;let m=Math.max(e.hiddenAt??0,l),g=m>(e.revived??0)&&(m>=$(e)||this.ledger.account.terms);
e.hidden=g&&u(e.newest)<=(e.hiddenTo??0)&&e.unread===0||void 0}mayUpdate(e){return this.link.awaitsSync()||e.unsent?.notificationLevel&&
this.link.awaitsTerms()?!1:this.link.dialogs&&!e.unsettable&&!qe(e)&&!this.outbox.queuedMute(e)}updateDialogs(e){let t=e.
slice(0,$u).map(o=>[o,o.unsent]);for(let[o,a]of t)this.link.attempt(o,{settings:a});let i=Ai(e),r=this.link.hasTerms(),n={
user:this.ledger.config.user,partial_success:!0,updates:t.map(([o,a])=>Ud(o.id,a,r))};this.link.ask("ack read",{update_dialogs:n},
({update_dialogs:o,problem:a})=>{if(Ye(a))return this.dialogs.fallBack();if(!o&&I(a))return this.link.pauseOutbox(a);for(let[
d,l]of t){let c=a?.title??o?.failed?.find(m=>m.timeline===d.id)?.error?.reason;this.ledger.change(d.id)!==d||c&&!i(d.id)||
(this.#r(d,l,c),!(c||r||!l.notificationLevel)&&(d.dialog=U({...d.dialog,notificationLevel:void 0}),this.ledger.emit({kind:"\
refused",timeline:d.id,reason:"UNSUPPORTED"})))}})}#s(e,t){let{markedUnread:i,mutedUntilMillis:r,settingsVersion:n=0}=e.
dialog??{};i||r||t.mutedUntilMillis?this.link.resync():e.dialog={...e.dialog,settingsVersion:n+1}}#r(e,t,i){if(!i&&this.
link.hasTerms()&&yr(e.dialog,t)&&this.#s(e,t),i?this.ledger.emit({kind:"refused",timeline:e.id,reason:i}):e.dialog=fe(e.
dialog,t),!i&&t.mutedUntilMillis&&(this.link.resync(),t.mutedUntilMillis<=this.ledger.now&&(e.dialog=fe(e.dialog,{muted:!1}))),
i==="PERMISSION_DENIED"){e.unsettable=!0;return}e.unsent=yi(e.unsent,i&&t.attributes?{attributes:t.attributes}:t)}};function Ud(s,e,t=!1){
let i=t&&e.notificationLevel&&as[e.notificationLevel];return{...i?{notification_level:i}:{muted:e.muted},timeline:s,pinned:e.
pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).toISOString():void 0,set_attributes:fe(
{},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(r=>!e.attributes[r]).sort(H)}}var Fd=1024,Nd=s=>!!s.bytes||s.intervals.length===0,un=s=>s.reduce((e,t)=>e+Qe(t.timeline??"",0).length+JSON.stringify(t).
length,0);async function hn(s,e,t){let i=0;for(let r of t)for(let n=r.first;n<=r.last;n+=Fd){let o=await s.scan(Qe(e,n),
Qe(e,Math.min(r.last,n+Fd-1)));for(let[a,d]of o)i+=a.length+d.length}return i}async function Bd(s,e,t){let i=e.saved?.intervals??
[];if(e.intervals.length===0)e.bytes=void 0;else if(e.bytes||i.length===0){let n=t.map(u).filter(o=>w(i,o)).map(R).reduce(
O,or(i,e.intervals));e.bytes=(e.bytes??0)+un(t)-await hn(s,e.id,n)}}var Hd=1024,Gu=4096,Vu=256,$d=16,Wd=128;function Ts(s,e,t){s.drop(s.change(e.id),t),e.wanted=M(e.wanted,t),e.quietReactions&&
(e.intervals[0]?.first??1/0)>t.last&&Le(e,i=>M(i.gaps,f(1,t.last)))}async function Gd(s,e,t,i){let r=Math.max(e.pruned??
0,e.intervals[0]?.first??1/0)+1,n=r+Vu-1;if(n>t)return;let o=[];for(let a of await s.read(e,f(r,n))){let d=u(a);s.refersToConversation(
a)&&d%Gu>0&&w(i,d)&&(o=O(o,R(d)))}for(let a of o){let d=a.last-a.first+1>=$d;(!w(e.intervals,a.first-1)||d&&await zu(s,e))&&
Ts(s,e,a)}s.change(e.id).pruned=n,s.wakeAt(s.now)}async function zu(s,e){if(e.intervals.length<=Wd)return!0;for(let t of e.
intervals.slice(1,Wd/2))if(!(t.last>(e.pruned??0)||t.last-t.first>=$d)&&(await s.read(e,t)).every(i=>s.refersToConversation(
i)||s.isParticipation(i)))return Ts(s,e,t),!0;return!1}var Ku=1024,Ju=64,Vd=1e4,mn=class{constructor(e,t){this.ledger=e;this.link=t;this.consumed=new Set;this.#e=[];this.#t=!1}#e;#t;keepWindow(e,{
timeline:t,messages:i,loading:r,older:n,newer:o}){let a=i.map(u),d=t.complete,l=Math.min(e.around||e.last||d,d),c=n?Math.
min(l,a[0]??l):1,m=(!e.last||e.last>d)&&!o,g=m?d:Math.max(l,...a.slice(-1)),v=f(c,g),x=e.tag?a.map(R):void 0;this.#i({timeline:t.
id,view:JSON.stringify(e),read:v,tagged:x,loading:r,grows:m})}keepLoaded(e,{first:t,last:i}){this.#i({timeline:e.id,view:"",
read:f(t,Math.min(i,e.complete))})}#i(e){let t=this.#e.filter(i=>i.timeline!==e.timeline||i.view!==e.view);this.#e=[...t,
e].slice(-Ju)}async usage(){let e=[];for(let t of this.ledger.timelines.values())t.intervals.length>0&&e.push([t.id,t.bytes??
await hn(this.ledger.store,t.id,t.intervals)]);return{bytes:e.reduce((t,[,i])=>t+i,0),timelines:Object.fromEntries(e)}}objection(e){
return e.left||e.refused?"cannot be fetched again; forget removes it":e.doubt!==T.NoDoubt||e.lostAfterMillis?"has yet to\
 be compared with the cluster's":e.id===this.ledger.settings?"must not be that of the settings":""}#s(e){let t=e.id===this.
ledger.inbox?e.complete-Hd:e.complete;return[...this.consumed].some(i=>e.id.startsWith(i))?Math.min(t,e.consumed):t}#r(e){
let t=e.complete;for(let i of this.#e)i.timeline!==e.id||!i.grows||i.read.last>=e.complete||(i.seeBy??=this.ledger.now+Vd,
this.ledger.isDue(i.seeBy)||(t=Math.min(t,i.read.last)));return t}#n(e){if(this.objection(e))return[];let t=this.link.hasTags()&&
!this.ledger.isFeed(e.id);return this.#e.filter(r=>r.timeline===e.id).flatMap(r=>t&&r.tagged||[r.read]).reduce(M,Me(e.intervals,
f(1,Math.min(this.#s(e),this.#r(e)))))}#o(e){let t=this.#e.filter(r=>r.timeline===e.id&&r.loading),i=e.views.pages.length>
0||St(e).length>0;for(let r of t)r.lookBy=i?0:r.lookBy||this.ledger.now+Vd,r.loading=i||!this.ledger.isDue(r.lookBy);return t.
some(r=>r.loading)}evict(e){Ts(this.ledger,e,f(1,this.#s(e)))}async review(){if(!this.link.up||!this.link.greeted)return;
let e=this.ledger.timelines.get(this.ledger.inbox);this.objection(e)||await Gd(this.ledger,e,this.#s(e),this.#n(e)),this.
ledger.config.maxStoreBytes&&await this.#a(this.ledger.config.maxStoreBytes)}async#a(e){let t=0;for(let n of this.ledger.
timelines.values()){if(!Nd(n)&&!this.ledger.touched.has(n))return this.ledger.change(n.id).bytes=await hn(this.ledger.store,
n.id,n.intervals),this.ledger.wakeAt(this.ledger.now);t+=n.bytes??0}let i=t-.9*e;this.#t=(t>e||this.#t&&i>0)&&await this.#d(
i);let r=un([...this.ledger.touched].flatMap(n=>this.ledger.writtenIn(n)));(this.#t||r>0&&t+r>e)&&this.ledger.wakeAt(this.
ledger.now)}async#d(e){let t=[...this.ledger.timelines.values()].filter(i=>i.bytes);for(let i of t.sort((r,n)=>n.bytes-r.
bytes||H(r.id,n.id))){let r=this.#n(i),[n]=r;if(!n&&this.#r(i)<i.complete)return!1;if(!n)continue;if(this.#o(i)){if(e<=this.
ledger.config.maxStoreBytes/5)return!1;continue}let o=n.first;e=Math.min(e,i.bytes/2);let a=or(i.intervals,r).find(d=>d.
first>n.first)?.first??1/0;for(let d of await this.ledger.read(i,f(n.first,Math.min(a,n.first+Ku)-1)))if(o=u(d),e-=un([d]),
e<=0)break;return Ts(this.ledger,i,f(n.first,o)),!0}return!1}};var fn=class{constructor(e,t,i,r,n){this.ledger=e;this.link=t;this.outbox=i;this.gaps=r;this.stream=n}async take(e,t,i){
let r=t.map((n,o)=>i.previous_digests?.[o]||t[o-1]?.digest);for(let[n,o]of t.entries())if(r[n]&&!await Vt(r[n],o))return this.
ledger.damaged(e,u(o));if(e.id===this.ledger.inbox&&this.#e(),i.skipped)return this.#t(e,t,i);for(let[n,o]of t.entries())
if(this.gaps.cross(e,u(o)-1,r[n]),await this.stream.take(e,{message:o}),q(e))return;this.gaps.cross(e,u(i),i.digest),this.
outbox.forgetSent(e),await this.stream.drain(e)}#e(){this.link.resync();for(let[e,t]of this.ledger.timelines)!t.dialog?.
exists&&!t.left&&this.ledger.isConversation(e)&&(this.ledger.change(e).stale=!0)}async#t(e,t,i){let[r,n]=[e.complete+1,u(
i)];if(!(n<r)){this.ledger.emit({kind:"skipped",timeline:e.id,from:r,to:n});for(let o of t){if(u(o)<r)continue;let a=this.
ledger.isWithheld(o),d=!o.source&&o.revises?.redacted&&D(o.sender)===this.ledger.config.user;(a||d)&&await this.ledger.put(
e,o),a||await this.stream.takeEffect(e,o)}e.id!==this.ledger.inbox&&(cs(e,e.complete),e.intervals[0]&&(e.unsummed=[f(e.intervals[0].
first,zt(e))]),zd(e,n)),e.turn++,await this.stream.jump(e,n,i.digest)}}async skipBlindly(e){e.left||!this.link.up||this.
link.catchesUp()||this.link.v2&&!this.link.greeted&&this.link.awaitsTerms()||gs(this.ledger,e,e.announced)&&(this.ledger.
emit({kind:"skipped",timeline:e.id,from:e.complete+1,to:e.announced}),e.id===this.ledger.inbox?this.link.setMissed(!0):(this.
ledger.drop(e,f(1)),cs(e),zd(e,e.announced)),e.turn++,e.wanted=[],this.link.unfollow(e),await this.stream.jump(e,e.announced))}};
function zd(s,e){s.stale||=s.counted<e,s.previewed<e&&Pt(s)}var pn=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}isNext(e,t){return u(t)<=e.complete+1?u(t)===e.complete+
1:this.link.catchesUp()&&!t.source&&!!t.gap?.digest&&h(t.gap.after_seq_id)<=e.complete}cross(e,t,i=""){t<=e.complete||(this.
index.noteCrossed(e,f(e.complete+1,t)),e.counted>=e.complete&&(e.counted=Math.max(e.counted,t)),e.consumed===e.complete&&
(e.consumed=t),e.complete=t,e.announced=Math.max(e.announced,t),e.digest=i)}keepOvertaken(e,t){let i=D(t.sender)===this.
ledger.config.user&&B(t);!i||!this.link.catchesUp()||w(e.intervals,u(t))||(at(e,R(i.target)),i.target>e.complete&&(e.untold=
O(e.untold,R(i.target))),!q(e)&&w(ee(e,{}).gaps,u(t))&&Ze(e,R(u(t))))}};var Qu=1024,Yu={quiet:100,age:1e3},Xu={quiet:500,age:5e3},Zu=64,gn=class{constructor(e,t){this.ledger=e;this.link=t;this.#e=
new WeakMap;this.#t=0;this.#i=new WeakMap;this.held=[]}#e;#t;#i;#s(e){let t=this.ledger.timelines.get(e);return this.link.
hasState||!this.ledger.mayHaveDialog(e)?!1:!t||t.left||t.refused||t.joinedMillis?this.link.dialogs:!t.probed}hold(e,t){let i=e.
id;return this.ledger.refersToConversation(t)?i=t.source.timeline:this.ledger.isParticipation(t)&&(i=t.attributes?.timeline),
!i||!this.#s(i)?!1:(!this.link.dialogs&&!this.ledger.timelines.get(i).stale&&(this.ledger.change(i).stale=!0),this.held.
includes(e)||this.held.push(e),!0)}holds(e){return this.held.includes(e)||this.#s(e.id)||e.id===this.ledger.inbox&&this.
link.dialogs&&!this.link.hasState}#r(e){return this.#e.has(e)||this.#e.set(e,{parked:new Map,since:Xe,lastPush:Xe}),this.#e.
get(e)}park(e,t){let i=this.#r(e),r=i.parked.get(u(t.message));i.lastPush=this.ledger.now,!(r?!r.derived:this.#t>=Qu)&&(i.
parked.set(u(t.message),t),r||this.#t++)}takeNext(e,t){let i=this.#e.get(e)?.parked;if(!i)return;let r=e.complete+1;i.has(
r)||(r=Math.min(...[...i.keys()].filter(o=>t(i.get(o).message))));let n=i.get(r);if(!(!n||this.hold(e,n.message)))return i.
delete(r),this.#t--,n}settle(e){if(e.announced<=e.complete&&(e.brought=0),e.announced<=e.complete&&!this.#e.has(e))return;
let t=this.#r(e);e.announced<=e.complete?t.since=Xe:t.since===Xe&&(t.since=t.lastPush=this.ledger.now)}noteRevised(e,t){
this.#i.get(e)?.add(t)}wasRevised(e,t){return!!this.#i.get(e)?.has(t)}beginPull(e){this.#i.set(e,new Set)}endPull(e){this.#i.
delete(e)}unpark(e,t=1/0){let i=this.#e.get(e)?.parked;for(let r of i?.keys()??[])r<=t&&i.delete(r)&&this.#t--}missing(e){
let t=St(e),i=e.complete+1;for(let[r,{derived:n}]of[...this.#r(e).parked].sort(([o],[a])=>o-a))n||(t=O(t,f(i,r-1)),i=r+1);
return O(t,f(i,e.announced)).slice(0,Zu)}pullAt(e){let{quiet:t,age:i}=e.priority===k.OnScreen?Yu:Xu,{lastPush:r,since:n}=this.#r(
e);return e.wanted.length>0||e.allowance?Xe:Math.min(r+t,n+i)}};var bn=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r;this.restore=n;this.holes=
o}beginTurn(e){this.link.unfollow(e),e.turn++,Object.assign(e,ms),e.overtaken=!0}readmit(e){this.beginTurn(e),e.left&&e.
doubt===T.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),e.left&&!e.hiding&&!this.link.dialogs&&(e.hiddenAt=
e.revived=void 0),e.dropped&&(e.floor=1),e.dropped=void 0,e.left=void 0,e.views=ls(),e.stale=!0,e.unseen=!0}settleLeft(e){
this.holes.unpark(e),e.announced=e.complete,e.wanted=[],Object.assign(e,Kt),je(e,Kt),e.stale=!1,this.outbox.dropSent(e)}forget(e){
for(let t of this.outbox.operations)t.timeline===e.id&&this.outbox.discard(t);this.ledger.drop(e,f(1)),this.holes.unpark(
e),this.link.unfollow(e),e.turn++,this.link.setForgotten(e.id,!!e.dialog?.exists),this.ledger.deleteKey(Gs(e.id)),this.ledger.
deleteKey(is(e.id)),this.ledger.shelves.forget(this.ledger.batch,e.id),this.ledger.timelines.delete(e.id),this.ledger.pending.
delete(e)}takeHistory(e){let t=Js(e);if(t!==this.ledger.account.history){if(this.ledger.account.history){this.ledger.emit(
{kind:"history_changed"});for(let i of this.ledger.timelines.keys()){let r=this.ledger.change(i);r.doubt=T.Restored,r.dialog&&=
{...r.dialog,hiddenBefore:0},r.revived=r.hiddenTo=void 0,r.threads&&(r.unsentRead=Math.min(_i(r),r.read,r.complete)||void 0),
this.holes.unpark(r)}this.audiences.doubtAudiences(),this.outbox.resendSent(),this.ledger.account.restored=!!this.ledger.
account.quit?.length||void 0,(this.ledger.account.restored||this.link.dialogs)&&this.link.relist()}this.ledger.account.history=
t,this.ledger.storeAccount()}}beginAnew(e){e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==this.ledger.inbox,e.subscribed=
e.unackable=!1}async vanished(e,t,i){i||=e.complete>0||this.outbox.awaitsEcho(e),i&&this.ledger.emit({kind:"deleted",timeline:e.
id,from:e.complete}),e.left&&await this.restore.keepUnverified(e,e.complete+1);let r=e.announced;for(let o of["rewound",
"hiding","hiddenAt","joinedMillis","attributes"])e[o]=void 0;e.clearedTo=e.revived=e.hiddenTo=e.threads=e.mainLine=e.timerSeconds=
void 0;let n=e.doubt===T.Restored&&!e.left?await this.restore.lostOperations(e,0,1):[];await this.rewind(e,0,0),this.restore.
rewindOutbox(e,0),this.restore.repeat(e,n.filter(o=>o.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=
!1,r!==t&&(e.announced=r)}async refetchRevised(e,t){if(e.id!==this.ledger.inbox)for(let i of await this.ledger.read(e,f(
1))){if(i.source||u(i.revision)<=t)continue;let r=f(u(i),u(i));this.ledger.drop(e,r),e.wanted=O(e.wanted,r)}}async rewind(e,t,i){
this.ledger.drop(e,f(t+1)),await this.refetchRevised(e,t),Pt(e),(e.cleared??0)>i+1&&(e.cleared=void 0),(e.hiddenAt??0)>i+
1&&(e.hiddenAt=void 0,e.hiding=void 0),this.holes.unpark(e),e.complete=e.announced=i,e.digest=i===0?await Pi(e.id):(await this.
ledger.get(e,i))?.digest??"";for(let r of["read","readAcked","delivered","consumed"])e[r]=Math.min(e[r],i);e.pruned&&=Math.
min(e.pruned,i),e.unsentRead&&=Math.min(e.unsentRead,i)||void 0,e.floor=Math.min(e.floor,i+1),e.wanted=M(e.wanted,f(i+1)),
this.beginAnew(e)}};var eh=(s,e)=>s&&e?Lt(s)===Lt(e):!s&&!e,vn=class{constructor(e,t,i){this.ledger=e;this.timers=t;this.holes=i}async revise(e,t){
let i=t.revises,r=await this.ledger.shown(e,u(i)),n=w(e.intervals,u(i));if(n||this.holes.noteRevised(e,u(i)),i.expired&&
u(i)>=u(e.newest)&&(e.previewAt=this.ledger.clusterMillis()),!i.redacted&&(Di(r)||t.withheld||this.ledger.hasRunOut(r))){
r&&!r.revision?.redacted&&await this.timers.blank(e,hs(r,t));return}let o=i.redacted||!(i.superseded||i.gone||i.compacted);
if(!r||!o||h(r.revision?.revision)>h(i.revision))return;let a=h(r.revision?.revision)===h(i.revision);if(a&&eh(r.revision?.
time,t.server_time))return;let d=hs(ae(r,t),t);if(d.revision={revision:i.revision,time:t.server_time,seq_id:t.seq_id,redacted:!!i.
redacted,original_content_hash:await dt(r),...i.expired&&{expired:!0}},!n)return void(e.newest=d);d=await this.ledger.lapsed(
d),await this.ledger.put(e,d),!(a||be(r)&&be(d))&&this.ledger.emit({kind:"revised",timeline:e.id,old:r,new:d})}async redactCopies(e,t){
let{source:i,revises:r}=t,n=!1;for(let o=u(t)-1;!n&&o>=(e.intervals[0]?.first??1/0);o-=Dr)for(let a of await this.ledger.
read(e,f(Math.max(1,o-Dr+1),o)))if(a.source?.timeline===i?.timeline){if(n||=u(a.source)<=u(r),u(a.revises)===u(r))await this.
ledger.put(e,ae(a,{}));else if(u(a.source)===u(r)&&!a.revision?.redacted){let d=ae(a,{});d.revision={revision:r?.revision,
time:t.server_time,seq_id:i?.seq_id,redacted:!0,original_content_hash:await dt(a),...r?.expired&&{expired:!0}},await this.
ledger.put(e,d),this.ledger.emit({kind:"revised",timeline:e.id,old:a,new:d})}}}};function Kd({source:s={},...e}){return{message:{...e,timeline:s.timeline,seq_id:s.seq_id,digest:s.digest},derived:!0}}var yn=class{constructor(e,t,i,r,n,o,a,d,l){
this.ledger=e;this.index=t;this.link=i;this.outbox=r;this.restore=n;this.holes=o;this.gaps=a;this.revisions=d;this.resets=
l}#e=!1;head(e,t){e.heard=!0,e.announced=Math.max(e.announced,t),e.id===this.ledger.inbox&&this.link.doubtCursors()}async caughtUp(e,t){
if(e.resubscribed=!1,e.heard=!0,e.fromNow){if(e.id===this.ledger.inbox&&t>(e.beforeContent??0))for(let i of this.ledger.
withContent())Ie(this.ledger.change(i.id),i.announced+1);e.fromNow=!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=
""),await this.drain(e)}e.announced=Math.max(e.announced,t),e.id===this.ledger.inbox&&(this.link.live=!0)}async takePushed({
messages:e=[],crowded:t=!1}){this.#e=t;for(let i of e){let r=this.ledger.known(i.timeline);r&&await this.take(r,{message:i})}
this.#e=!1}#t(e,t){if(this.link.progress.unreported++,!Ee(t)||D(t.sender)===this.ledger.config.user)return;this.#e||e.channel&&
e.priority===k.Background?this.link.reportAround(et.crowded):this.link.reportWithin(et.awaited)}async take(e,t){let i=u(
t.message);if(i<=e.complete)return;if(e.announced=Math.max(e.announced,i),this.gaps.isNext(e,t.message)&&!q(e)&&!this.holes.
hold(e,t.message))return await this.#i(e,t),this.drain(e);this.holes.park(e,t);let{source:r}=t.message;this.holes.held.length>
0&&this.ledger.refersToConversation(t.message)&&!r.gone&&this.ledger.timelines.get(r.timeline)?.probed&&await this.take(
this.ledger.change(r.timeline),Kd(t.message))}async release(){for(let e of this.holes.held.splice(0))await this.drain(e)}async drain(e){
let t=i=>this.gaps.isNext(e,i);for(let i;!q(e)&&(i=this.holes.takeNext(e,t));)this.ledger.change(e.id),await this.#i(e,i);
this.holes.unpark(e,e.complete)}async#i(e,{message:t,derived:i}){let r=u(t)>e.complete+1?t.gap?.digest:e.digest;if(!(r&&
await Vt(r,t))){if(i)return;if(r)return this.ledger.damaged(e,u(t))}if(this.gaps.cross(e,u(t)-1,r),!i&&this.ledger.acknowledges(
e.id)&&this.#t(e,t),e.complete=u(t),!this.link.knowsTerms&&e.timerSeconds!==void 0&&(e.termless=e.complete),e.digest=t.digest??
"",await this.ledger.put(e,t),this.ledger.isWithheld(t))return this.outbox.echo(e,t);if(t=await this.ledger.lapsed(t),ud(
this.ledger,e,t),await this.index.noteTags(e,t),await this.outbox.echo(e,t),!await this.takeEffect(e,t))return;await this.
restore.recallAgain(e,t),this.takeMutes([t]);let n=this.ledger.timelines.get(t.source?.timeline??"");n?.listed&&!n.subscribed&&
this.link.resync(),!t.silent&&!nt(e,t)&&(e.activityMillis=Math.max(e.activityMillis,C(t.server_time))),this.ledger.emit(
{kind:"arrived",timeline:e.id,new:ui(t)})}async takeEffect(e,t){if(this.ledger.refersToConversation(t))await this.#s(t);else if(hi(
t))await this.revisions.revise(e,t);else if(this.ledger.isParticipation(t))await this.#r(t);else return t.revises?.redacted&&
await this.revisions.redactCopies(e,t),!0;return!1}async#s(e){let{source:t={}}=e,i=this.ledger.change(t.timeline),r=!!e.
revises?.redacted,n=Math.max(1,u(t))-1;if(t.gone){if(!i||u(t)<i.floor)return;Ie(i,u(t)),i.left||te(i);return}if(!i&&r)return;
i??=await this.ledger.create(t.timeline,n),i.left&&!r&&this.resets.readmit(i),i.refused=!1,await this.placeJoined(i,n),await this.
raiseFloor(i,h(this.link.ahead.get(i.id)?.floor_seq_id));let o=Kd(e),{message:a}=o;if(await this.take(i,o),this.gaps.keepOvertaken(
i,a),u(a)>i.complete&&!a.revises&&i.brought++,!r)return;let d=i.doubt===T.Restored;if(d&&!i.left)return Ie(i,i.complete+
1);i.complete>=u(a)&&!d||(await this.ledger.shown(i,u(e.revises)))?.revision?.redacted||await this.revisions.revise(i,a)}async raiseFloor(e,t){
if(t<=e.floor)return;await this.restore.keepUnverified(e,t),this.ledger.emit({kind:"trimmed",timeline:e.id,from:e.floor,
to:t});let i=f(1,t-1);this.ledger.drop(e,i),Le(e,r=>M(r.gaps,i)),e.floor=t,e.wanted=M(e.wanted,i),e.uncounted=e.overtaken=
!0,e.complete<i.last&&(e.id===this.ledger.inbox&&!e.fromNow&&this.link.setMissed(!0),e.complete=i.last,e.announced=Math.
max(e.announced,i.last),e.digest="",this.outbox.forgetSent(e),await this.drain(e))}async fill(e,t,i){let r=[];for(let[n,
o]of t.entries()){let a=u(o);if(n>0&&(i=u(t[n-1])===a-1?t[n-1].digest:""),!(q(e)||!w(e.wanted,a)||w(e.intervals,a)||this.
holes.wasRevised(e,a))){if(!await this.ledger.fitsBetween(e,o,i)){this.ledger.damaged(e,a);break}await this.ledger.put(e,
o),a===e.complete&&(e.digest=o.digest??""),await this.outbox.echo(e,o),r=O(r,f(a,a))}}for(let n of r)this.ledger.emit({kind:"\
loaded",timeline:e.id,from:n.first,to:n.last})}async#r(e){let{timeline:t="",event:i,lifetime:r}=e.attributes??{};if(!Ia(
t)||this.ledger.isFeed(t))return;this.link.resync();let n=this.ledger.change(t),o=C(e.server_time);if(i==="joined"){this.
outbox.takeJoin(t,o,n?.left),this.ledger.setQuit(t,!1),await this.#a(i,e,n);let a=this.ledger.timelines.get(t);a.dialog=
{...a.dialog,joinedMillis:Math.max(a.dialog?.joinedMillis??0,o)}}else if(i==="changed")await this.#a(i,e,n);else if(i===
"removed"){if(this.outbox.endLeaves(t,o),n?.left||this.ledger.emit({kind:"left",timeline:t}),!n)return;await this.depart(
n,(n.dialog?.joinedMillis??0)>o),n.leftAt=u(e),gd(n,e.attributes),(r||this.ledger.account.terms)&&jo(n,r),await this.#o(
n,e)}else i==="retention"?n?.left&&jo(n,r):i==="cleared"?n&&await this.#o(n,e):i==="deleted"&&await this.#n(t,o,n)}async#n(e,t,i){
if(i?.dialog?.exists&&(i.dialog.joinedMillis??0)>t){if(!q(i)){i.audience=void 0;return}this.link.relist()}if(!i)return this.
ledger.emit({kind:"deleted",timeline:e,from:0});await this.resets.vanished(i,i.announced,!i.left),await this.depart(i)}async#o(e,{
attributes:t={}}){let i=bs(t.hidden_before_seq_id);i>(e.hiddenAt??0)&&(e.hiddenAt=i),await this.raiseFloor(e,Math.max(i,
bs(t.floor_seq_id)))}async#a(e,t,i){let{timeline:r="",role:n,first_seq_id:o}=t.attributes??{},a=Math.max(1,bs(o));i||(i=
await this.ledger.create(r,a-1),i.floor=a,i.joinedMillis=C(t.server_time)),this.resets.readmit(i),i.role=n,i.listed=!0,i.
returned=!1,this.ledger.emit({kind:e,timeline:r,role:i.role,to:a}),await this.raiseFloor(i,a)}async placeJoined(e,t){e.joinedMillis&&
(e.joinedMillis=void 0,await this.jump(e,t))}async depart(e,t=!1){t||_r(this.ledger,e,xr(e)??{},ze),e.doubt===T.Suspected&&
(e.doubt=T.NoDoubt),e.joinedMillis=void 0,await this.drain(e),this.resets.beginTurn(e),e.left=!0,e.leftAt=void 0,e.listed=
!1,e.role=void 0,!this.link.hasTerms()&&!this.link.awaitsTerms()&&(e.cleared=e.hiding=e.clearedTo=void 0),(!t||!e.dialog?.
exists)&&(e.threads&&={...e.threads,...Er}),e.audience=void 0,(this.ledger.account.missed||e.doubt===T.Restored)&&Ie(e,e.
complete+1)}async takeRole(e,t){let i=Lr(t.preview?.role);if(i===e.role)return;if(!i)return void await this.concludeRemoval(
e);Object.assign(e,Ot);let r=e.role?"changed":"joined";e.role=i,(this.ledger.account.missed||e.returned)&&this.ledger.emit(
{kind:r,timeline:e.id,role:i,to:h(t.first_seq_id)}),e.returned=!1}async concludeRemoval(e){if(!e.unaccounted)return!1;this.
ledger.emit({kind:"left",timeline:e.id});let{cleared:t,hiding:i}=e;return await this.depart(e,!0),Object.assign(e,{cleared:t,
hiding:i}),!0}async jump(e,t,i=""){t>e.complete&&(e.complete=t,e.delivered=t,e.consumed=t,e.announced=Math.max(e.announced,
t),e.counted=Math.max(e.counted,t),e.digest=i,this.outbox.forgetSent(e)),await this.drain(e)}async dropUnreached(e){let t=(e.
unreached??0)>e.complete;e.left&&t&&Ii(e)&&(e.dropped=!0,await this.raiseFloor(e,Math.max(ct(e),u(e.newest))+1)),(e.left||
!t)&&(e.unreached=void 0)}takeMutes(e){if(!this.link.dialogs)for(let[t,i]of new Map(e.map(r=>[this.ledger.mutedBy(r),r])))
t&&wi(i).muted!==!!t.dialog?.muted&&(this.ledger.change(t.id).dialog=fe(t.dialog,wi(i)))}};var th=200,Go=100,ih=1e4,sh=s=>s==="ARCHIVE_UNAVAILABLE"||s==="ARCHIVE_DAMAGED",wn=class{constructor(e,t,i,r,n){this.ledger=
e;this.index=t;this.link=i;this.outbox=r;this.stream=n}pullPages(e){if(!this.link.hasTags()||this.ledger.isFeed(e.id))for(let t of e.
views.pages.splice(0))Ze(e,t)}askViews(e){for(let t of e){let{pages:i,retryAt:r,wished:n,countAt:o}=t.views;this.ledger.
now>=r&&(t.views.postponed=[]);for(let a of i){if(!t.views.postponed.includes(ds(a)))return this.#t(t,a);this.ledger.wakeAt(
r)}if(ki(n)){if(this.ledger.now>=o)return this.#s(t);this.ledger.wakeAt(o)}}}#e(e,t,i){let{turn:r,complete:n}=e;this.link.
ask("select",t,async o=>{let a=o.problem,d=h((o.read?.timeline??o.count_tags)?.last_seq_id);e.turn!==r||q(this.ledger.change(
e.id))||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e)||(Ye(a)?this.link.tagsAt=this.ledger.now+6e4:
(a?a.title==="TIMELINE_NOT_FOUND":d<n)?te(e):!a||t.read&&sh(a.title)?await i(o):e.refused=this.link.failedFor(e,a))})}#t(e,t){
let i={timeline:e.id,reader:this.ledger.config.user,...t.forward?{from_seq_id:String(t.first)}:{before_seq_id:String(t.last+
1)},limit:Math.min(t.last+1-t.first,No),with_summaries:!0,with_previous_digests:!0,without_reactions:!t.tag,without_replies:t.
withoutReplies,tags:t.tag?[t.tag]:[],without_expired:this.link.hasTerms()||void 0};e.views.unrevised=[t.forward?f(t.first,
e.complete):f(1,t.last)],e.views.replied=[],e.views.asking=ge(e.views.unrevised),this.ledger.stats.pulls++,this.#e(e,{read:i},
async r=>{if(e.views.pages=[],!r.problem)return this.#i(e,t,r.read??{});e.views.postponed.push(ds(t)),e.views.retryAt=this.
ledger.now+ih})}async#i(e,t,i){let{timeline:r,messages:n=[]}=i;await this.stream.raiseFloor(e,Math.max(h(r?.first_seq_id),
h(i.floor_seq_id)));let o=h(i.next_seq_id),a=t.forward&&o?f(o):f(1,o),d=M(M(e.views.unrevised,f(1,e.floor-1)),a),l=[];for(let[
m,g]of n.entries()){let v=u(g),x=i.previous_digests?.[m];if(w(d,v)&&!w(e.intervals,v)){if(!x||!await this.ledger.fitsBetween(
e,g,x)){this.ledger.damaged(e,v);break}await this.ledger.put(e,g),await this.outbox.echo(e,g),l=O(l,R(v)),v===e.complete&&
(e.digest=g.digest??"")}d=M(d,R(v))}for(let m of l)this.ledger.emit({kind:"loaded",timeline:e.id,from:m.first,to:m.last});
if(q(e))return;h(r?.last_seq_id)===e.complete&&(e.digest||=r?.digest??""),d=e.views.replied.reduce(M,d);let c=ee(e,t);d.
length>0&&this.index.storeSelection(e,{...c,gaps:d.reduce(O,c.gaps)}),await this.index.takeSummaries(e,n.map(u),i.summaries??
[],h(r?.last_seq_id))}async takeReacted({timeline:e,last_seq_id:t,summaries:i=[],incomplete:r}){let n=this.ledger.known(
e);if(!n)return;let o=h(t),{asking:a,reacted:d,toldTo:l}=n.views,c=q(n)||o<Math.max(d,l);n.views.toldTo=Math.max(l,o),r&&
(at(n),n.untold=O(n.untold,f(n.complete+1,o)));let m=this.outbox.operations.filter(g=>g.timeline===n.id&&!g.reason);for(let g of i){
let v=u(g);v>n.complete?n.untold=O(n.untold,R(v)):c||m.some(x=>B(x)?.target===v)?at(n,R(v)):(a.summaries=M(a.summaries,R(
v)),await this.index.takeReactions(n,g,o))}}#s(e){let{wished:t}=e.views,i=[...t.tags].slice(0,Go),r=[];for(let o of t.summaries)
for(let a=o.first;a<=o.last&&r.length<Go;a++)r.push(a);r.length<Go&&(e.views.countAt=this.ledger.now+th),e.views.asking=
ge(t.summaries,i);let n={timeline:e.id,reader:this.ledger.config.user,tags:i,seq_ids:r.map(String)};this.#e(e,{count_tags:n},
async({count_tags:o={}})=>{await this.index.takeSummaries(e,r,o.summaries??[],h(o.last_seq_id));for(let a of o.counts??[])
this.index.storeSelection(e,{...ee(e,a),count:ws(a)}),e.views.wished.tags.delete(a.tag);for(let a of e.views.asking.tags)
e.views.fresh.tags.add(a)})}};var Jd=256,rh=16,nh=100,oh={messages:[],void:[],reactions:[],pages:[],more:!1},kn=class{constructor(e,t,i,r,n){this.ledger=
e;this.index=t;this.link=i;this.blocks=r;this.outbox=n}async viewOf(e,t){let[i,...r]=await this.windowOf(e,t),n=await this.#e(
e,t,i),o=await this.#a(e,t,i),a=n?ge():o;return r.length===0&&!ki(a)?[i]:[i,()=>{let{wished:l}=e.views;for(let c of r)this.
ledger.change(e.id).views.pages.push(c);l.summaries=a.summaries.reduce(O,l.summaries);for(let c of a.tags)l.tags.add(c);
this.ledger.pending.add(e)}]}async windowOf(e,t){let{around:i=0}=t,r=Math.max($(e),xe(t.tag)+1),n=this.#t(e,t),o=Math.min(
i||t.last||n,n),a=await this.#i(e,t,f(r,o)),d=i?await this.#s(e,t,f(Math.max(r,o+1),e.complete)):oh,l=[...a.pages,...d.pages],
c=t.optimistic?this.outbox.operations:[],m=[...a.messages,...d.messages].map(E=>ns(E,c)),g=Math.min(i,e.announced)>e.complete&&
!e.left,v=this.outbox.operations.filter(E=>E.timeline===e.id&&Zs(t,E)&&!(d.more&&E.kind==="append")),x=m.filter(E=>this.
blocks.has(E.sender)).map(u),j={timeline:e.saved,messages:m,pending:v.map(E=>({...E})),loading:l.length>0||g,older:a.more,
...i>0&&{newer:d.more},...x.length>0&&{blocked:x}};this.link.hasTags()&&(e.views.void=[...a.reactions,...d.reactions].reduce(
O,e.views.void));let F=ah(e,d.void.reduce(O,a.void));F>0&&l.length===0&&this.#r(e)&&this.link.hasTerms()&&l.push({...t,...f(
Math.max(r,F-Jd),F)});let ce=!!e.withheld.until&&this.ledger.isFeed(e.id);return[j,...l.filter(E=>!ce&&!dh(e,E))]}async#e(e,t,i){
if(!(!t.last&&!t.around&&!t.tag)||i.messages.length>0||!(i.loading||e.left)||this.ledger.isFeed(e.id))return!1;for(let{last:n}of e.
intervals.slice(-rh).reverse()){let[o]=await this.windowOf(e,{...t,last:n});if(o.messages.length!==0)return Object.assign(
i,o,{loading:i.loading}),!0}return!1}#t(e,t){return t.around||t.tag||this.link.up&&!this.link.hasTags()?e.complete:this.#r(
e)&&!e.allowance&&e.announced>e.complete+nh?e.announced:ct(e)}async#i(e,t,i){let r=await this.index.readBack(e,t,i,Math.
max(0,t.count),this.#n(e,t)),{next:n}=r,o=r.lacks>0&&n>=i.first&&!e.left,a=o?Math.max(i.first,n+1-this.#o(r)):n+1,d=a>i.
first&&(!e.left||!!w(e.intervals,a-1));return{...r,more:d,pages:o?[{...t,...f(a,n)}]:[]}}async#s(e,t,i){let r=await this.
index.readForward(e,t,i,Math.max(0,t.after??0),this.#n(e,t)),{next:n}=r,o=n<=i.last&&(!e.left||!!w(e.intervals,n)),a=r.lacks>
0&&o&&!e.left,d=Math.min(i.last,n-1+this.#o(r));return{...r,more:o,pages:a?[{...t,...f(n,d),forward:!0}]:[]}}#r(e){return this.
link.hasTags()&&!e.left&&!e.refused&&!this.ledger.isFeed(e.id)}#n(e,t){return t.tag&&this.#r(e)?Jd:1/0}#o({lacks:e,passed:t,
uncounted:i}){return Math.max(e,this.link.hasTags()?i:t)}async#a(e,{tag:t,last:i},r){if(this.ledger.isFeed(e.id)||e.complete===
0)return ge();let{fresh:n,wished:o}=e.views,a=await this.#d(e,r,!!t);if(t&&(r.tagged=await this.index.shownCount(e,t,ee(
e,{tag:t}).count),!i&&!r.loading&&!r.older&&!r.newer&&(r.tagged.count=r.messages.filter(c=>!c.revision?.redacted).length)),
e.left)return ge();let d=t&&!n.tags.has(t)?[t]:[];return r.counting=a.length+d.length>0,ge(a.filter(l=>!Mo(o.summaries,l)),
d.filter(l=>!o.tags.has(l)))}async#d(e,t,i){let r=t.messages.map(u),n=i||r.length===0?r.map(R):[f(r[0],r.at(-1))],o=new Map;
for(let l of n)for(let c of await this.index.readSummaries(e,l))o.set(c.seq,c);for(let l of this.outbox.operations){let c=l.
timeline===e.id&&!l.reason&&!l.adrift&&B(l);if(!c)continue;let m=o.get(c.target)??Kr(c.target);o.set(m.seq,m),(l.state!==
"sent"||l.seqId>m.at)&&Bo(m,c)}let{fresh:a}=e.views,d=[];t.summaries={};for(let l of t.messages){let{seq:c,replies:m,reactions:g,
following:v}=o.get(u(l))??Kr(u(l));w(a.summaries,c)&&(m.count===0&&!e.threads||w(a.replies,c))||(d=O(d,R(c)));let j=l.revision?.
redacted?[]:g,F=e.threads&&!e.left&&($t(e,c)??v);j.length+m.count===0&&!F||(t.summaries[c]={reactions:j,replies:await this.
index.shownCount(e,me(c),m)},F&&(t.summaries[c].following=!0))}return d}};function ah(s,e){let t=s.unsummed?.reduce(M,e)??
e;return s.views.void=t.reduce(O,s.views.void),t.reduce(M,e).at(-1)?.last??0}function dh(s,e){let t=i=>i.first===e.first&&
i.last===e.last&&i.forward===e.forward;return s.views.pages.some(i=>qt(i,e)&&t(i))?!0:!w(s.intervals,ds(e))&&Mo(s.wanted.
reduce(O,s.intervals),e)}function Qd(s){let e=new zr(s),t=new Jr(s),i=new vr(s,t),r=new en(s),n=new sn(s,t,r),o=new dn(s,t,r,n),a=new an(s,r),d=new Ar(
s,t,i,r),l=new Br(s,e),c=new Nr(s,r,l),m=new gn(s,t),g=new vn(s,l,m),v=new bn(s,t,r,n,a,m),x=new pn(s,e,t),j=new yn(s,e,
t,r,a,m,x,g,v),F=new fn(s,t,r,x,j),ce=new $r(s,t),E=new Hr(s,t),Y=new Vr(s,t,ce),ue=new Gr(s,t,m,v,j,F,E),Pe=new ln(s,t,
a,m,v,j),ye=new Qr(s,t,j),Re=new Xr(s,t,ye),We=new Zr(s,e,t),tt=new qr(s,e,t,r),he=new jr(s,t,r,a,v,j,ye),He=new Fr(s,t,
v,j,ye,he),At=new Ur(s,t,i,r,v,he,He),z=new cn(s,t,r,At),ft=new wn(s,e,t,r,j),Qt=new kn(s,e,t,i,r),Ki=new mn(s,t);return{
ledger:s,link:t,outbox:r,audiences:n,sender:o,expiry:c,holes:m,resets:v,stream:j,subscriptions:Y,pulls:ue,repair:Pe,marks:ye,
reports:Re,tagMarks:We,cursors:he,fallback:He,dialogs:At,settings:z,pages:ft,views:Qt,blocks:i,threads:tt,copies:d,space:Ki,
catchUps:F,channels:ce,allowances:E}}async function Yd(s,e){await s.link.takeAnswer(e);let t=s.sender.takeEchoed();t&&await s.stream.takePushed({messages:[t]})}
async function Xd(s,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)await s.stream.takePushed(e.messages);else if(e.
confirmed)s.reports.takeConfirmation(h(e.confirmed));else if(e.report_failed)s.reports.takeFailure(e.report_failed);else if(t){
let i=s.ledger.known(t.timeline);if(!i)return;e.head?s.stream.head(i,u(t)):e.caught_up?await s.stream.caughtUp(i,u(t)):await s.
stream.raiseFloor(i,u(t))}else if(e.ended){let i=s.ledger.known(e.ended.metadata?.timeline);i&&s.subscriptions.ended(i,e.
ended)}else if(e.receipt)await s.marks.takeReceipt(e);else if(e.receipts)for(let i of e.receipts.receipts??[])await s.marks.
takeReceipt({receipt:i});else e.reacted?await s.pages.takeReacted(e.reacted):e.dialogs_changed?s.dialogs.takeDialogsChanged(
e.dialogs_changed):(e.signal?!s.blocks.has(e.signal.sender):e.presence??e.receipt_counts)&&s.ledger.emit({kind:"news",frame:e})}function Zd(s,e){y(!!e&&!e.revises&&!e.revision?.redacted,"merge","needs a message that the device has");let{type:t,payload:i,
attributes:r}=Z(e),n=o=>s.attributes?.[o]===""&&o!==Ce;return{...s,type:s.type||t,payload:s.payload??i,attributes:U({...r,
...s.attributes},n)}}var el=16,lh=4096,tl=s=>ke(s).replace(/\+/g,"-").replace(/\//g,"_").replace(/=/g,"");async function il(s,e){if(e.kind===
"recall"||e.attributes?.[Bt]!==void 0)return e;s.account.saltKey||(s.account.saltKey=tl(qs(el)),s.storeAccount());let t=await ei(
X(`${s.account.saltKey}
${e.timeline}
${e.id}`)),i={...e.attributes,[Bt]:tl(t.subarray(0,el))};return X(Object.entries(i).flat().join("")).length>lh?e:{...e,attributes:i}}function sl(s){let e=[...s.ledger.timelines.values()].filter(n=>!n.left&&!n.refused),t=s.outbox.operations.some(n=>!n.reason&&
n.state!=="sent"&&!n.adrift),i=n=>!n.refused&&!n.unackable&&!!n.left&&s.marks.clearsByUpdate(n),r=[...s.ledger.timelines.
values()].some(i);return{listLoaded:!!(s.ledger.account.listed||s.ledger.account.token),caughtUp:s.link.up&&s.link.hasWholeInbox()&&
s.dialogs.isCurrent()&&!e.some(ch),sent:!t&&!(s.link.hasTerms()&&(r||s.blocks.hasUnsent()))&&!e.some(n=>uh(s,n))}}function ch(s){
return s.priority>k.Background&&!s.listed&&!s.unfollowable&&!s.heard||s.doubt!==T.NoDoubt||!!s.joinedMillis||s.announced>
s.complete&&!s.fromNow}function uh({link:s},e){let t=s.dialogs&&e.unsent||s.hasTags()&&e.unsentTags||s.hasTerms()&&e.unsentFollows;
return qe(e)||!!e.hiding&&!e.unackable||!!t&&!e.unsettable}var hh=32;function rl(s){let e=new Map,t=[...s.ledger.pending].sort((i,r)=>r.priority-i.priority||H(i.id,r.id));s.allowances.
allot(t),s.channels.choose(t);for(let i of t){let r=s.channels.has(i),n=i.announced>i.complete&&s.allowances.awaitsList(
i)||s.holes.holds(i),o=s.dialogs.holdsInbox(i),a=n||o||r&&!i.subscribed,d=(v,x)=>{!x||i.refused||i.left&&v!=="clear"||(a=
!0,e.has(v)||e.set(v,[]),e.get(v).push(i))};s.pages.pullPages(i);let l=i.doubt===T.NoDoubt;d("verify",!l);let c=fd(s.ledger,
i);d(s.subscriptions.opens(i)?"open":"subscribe",l&&!c&&!o&&s.subscriptions.lacks(i)),d("unsubscribe",(i.priority===k.Background||
Ni(i))&&i.subscribed&&!r);let m=l&&(c||i.stale&&!qe(i)||!!i.joinedMillis);a||=m,d("count",m&&(!i.joinedMillis||s.link.hasWholeInbox())),
d("pull",!n&&!q(i)&&(i.announced>i.complete||St(i).length>0)),d(s.link.v2?"report":"ack stored",s.marks.owesStored(i)||s.
reports.carriesRead(i)),a||=s.marks.holdsRead(i);let g=s.marks.clearsByUpdate(i);d("ack read",l&&!g&&qe(i)&&!s.reports.carriesRead(
i)&&!s.marks.holdsRead(i)),d("hide",l&&!g&&!i.unackable&&!!i.hiding&&!i.cleared),a||=!!i.unsent,d("update",l&&!!i.unsent&&
s.settings.mayUpdate(i)),d("ask hidden",!s.link.dialogs&&!q(i)&&!i.stale&&Td(i,s.cursors.hasPreviews())),d("audience",l&&
s.audiences.needsAudience(i)),d("select",s.link.knowsTags&&!q(i)&&(i.views.pages.length>0||ki(i.views.wished))),d("mark \
tags",s.link.knowsTags&&l&&!!i.unsentTags&&!i.unsettable),a||=!!i.unsentFollows,d("follow",l&&!!i.unsentFollows&&s.threads.
maySendFollows(i)),d("list threads",l&&!!i.threads?.partial),d("clear",g&&!i.unackable&&(l||!!i.left)),a||s.ledger.pending.
delete(i)}return e}async function nl(s){if(s.ledger.now<s.link.pausedUntil)return s.ledger.wakeAt(s.link.pausedUntil);if(s.
copies.ask(),!s.link.greeted||s.dialogs.mayBeFlooded()){s.link.busy.has("count")||s.dialogs.greet();return}if(s.copies.unsure)
return;s.dialogs.prepare();let e=rl(s),t=(r,n,o=r)=>e.has(o)&&!s.link.busy.has(r)&&n(e.get(o));t("subscribe",r=>s.subscriptions.
subscribe(r)),s.subscriptions.open(e.get("open"),e.get("unsubscribe"))&&(e.delete("unsubscribe"),s.link.hasTags()&&t("se\
lect",r=>s.pages.askViews(r))),s.link.busy.has("unsubscribe")||s.subscriptions.unsubscribe(e.get("unsubscribe")?.[0]),t(
"count",r=>s.cursors.askCursors(r)),await t("verify",r=>s.repair.verify(r.find(n=>n.id===s.ledger.inbox)??r[0])),await t(
"pull",r=>s.pulls.pull(r));let i=s.ledger.now>=s.link.outboxPausedUntil;s.blocks.request(i),s.sender.sendOutbox(),t("aud\
ience",([r])=>s.audiences.askAudience(r)),t("ack read",r=>s.marks.ack("ack read",r)),t("ack read",r=>s.marks.ack("hide",
r),"hide"),i&&t("ack read",r=>s.settings.updateDialogs(r),"update"),s.link.hasTags()?(i&&t("ack read",([r])=>s.tagMarks.
sendTagMarks(r),"mark tags"),i&&s.link.hasTerms()&&(t("ack read",([r])=>s.threads.sendFollows(r),"follow"),s.ledger.account.
token&&t("ack read",([r])=>s.marks.sendClear(r),"clear")),t("select",r=>s.pages.askViews(r))):(e.has("select")||e.has("m\
ark tags"))&&s.ledger.wakeAt(s.link.tagsAt),t("count",r=>s.fallback.askHidden(r.slice(0,ys)),"ask hidden"),t("ack stored",
r=>s.marks.isAckDue()&&s.marks.ack("ack stored",r)),s.link.live&&!s.link.busy.has("count")&&s.dialogs.mayList()&&s.dialogs.
list(),s.link.hasTerms()&&t("count",([r])=>s.threads.listThreads(r),"list threads"),s.link.v2&&s.reports.report(e.get("r\
eport"))}function ol(s){if(s.copies.ask(),s.dialogs.greet(),s.copies.unsure||!s.ledger.out.frames[0].sync_dialogs&&s.ledger.
account.history)return;let e=rl(s),t=e.get("subscribe")?.filter(i=>i.fromNow||!Oe(s.ledger,i));t?.length&&s.subscriptions.
subscribe(t.slice(0,hh)),s.subscriptions.open(e.get("open")),s.pages.askViews(e.get("select")??[])}var Vo=(s,e)=>Object.prototype.toString.call(e)===`[object ${s}]`,xn=s=>typeof s=="string",Mn=s=>typeof s=="function",Ue=[
"a string",xn],Fe=["true or false",s=>typeof s=="boolean"],de=["a number, and not negative",s=>typeof s=="number"&&s>=0],
Tn=["a function",Mn],_n={type:Ue,payload:["a string or a Uint8Array",s=>xn(s)||Vo("Uint8Array",s)],attributes:["a plain \
object of strings",s=>Vo("Object",s)&&Object.values(s).every(xn)],silent:Fe,merge:Fe,timerSeconds:de,tags:["an array of \
strings",s=>Array.isArray(s)&&s.every(xn)]},al={..._n,kind:Ue,timeline:Ue,id:Ue,target:de,clientTime:Ue,expectedRevision:de},
mh={muted:Fe,mutedUntilMillis:de,pinned:Fe,markedUnread:Fe,attributes:_n.attributes,notificationLevel:[si.join(" or "),s=>si.
includes(s)]},fh={tag:Ue,withoutReplies:Fe,last:de,count:de,around:de,after:de,optimistic:Fe},ph={first:de,last:de},dl={
user:Ue,device:Ue,conversations:Ue,maxAttempts:de,maxAgeMillis:de,maxBehind:de,migrations:["an array of functions",s=>Array.
isArray(s)&&s.every(Mn)],overwritingEdits:Fe,withoutPushes:Fe,dial:Tn,token:Tn,appVersion:Ue,onEvent:Tn,adoptCopy:Fe,maxStoreBytes:de,
offline:Fe};function ut(s,e,t,i=[]){y(Vo("Object",e),s,"must be an object");let r=e,n=Object.keys(t);for(let o of Object.
keys(r))y(n.includes(o),o,`is no field of ${s}, which has ${n.join(", ")}`);for(let[o,[a,d]]of Object.entries(t)){let l=r[o]===
void 0||r[o]===null;y(l?!i.includes(o):d(r[o]),o,"must be "+a)}}var On=s=>ut("the content",s,al);function ll(s){ut("the \
submission",s,al,["kind","timeline"])}function _s(s,e){ut("the update",s,mh,e)}function cl(s){if(ut("the view",s,fh,["co\
unt"]),Q("last",s.last??0),Q("count",s.count),Q("around",s.around??0),Q("after",s.after??0),y(!s.around||!s.last,"around",
"must not go with last"),!s.tag)return;It("tag",[s.tag]);let e=!ti(s.tag)&&!s.withoutReplies;y(e,"tag","must not be that\
 of a reaction, or go with withoutReplies")}var zo=s=>ut("the interval",s,ph,["first","last"]);function ul(s){ut("the op\
tions",s,{...dl,store:["a Store",t=>["scan","commit"].every(i=>Mn(Object(t)[i]))]},["user","device","dial","store"])}function hl(s){
ut("the options",s,{...dl,name:Ue,store:Tn},["user","device","dial"])}function ml(s){ut("the options",s,{timeoutMillis:de,
signal:["an AbortSignal",t=>Mn(Object(t).addEventListener)]})}function Sn(s,e){ut("the watch",{presence:s,receipts:e},{presence:_n.
tags,receipts:_n.tags},["presence","receipts"]),s.forEach(es),e.forEach(Je),y(!e.some(t=>t.startsWith("presence/")),"rec\
eipts","must not begin with presence/")}var Ms=Symbol("spread");var Hi=class s{#e;constructor(e){this.#e=e}static async open(e,t){qa(t);let i=`${t.user}#${t.device}`,r=await Ba(e,i,t.migrations??
[],t.adoptCopy),n=Qd(new Rr(t,e,r));return await n.ledger.load(),await n.outbox.load(),await n.blocks.load(),n.copies.load(),
new s(n)}[Ms](){return this.#e.link.spread(),this}get inbox(){return this.#e.ledger.inbox}get clockOffset(){return this.#e.
ledger.account.offsetMillis??0}isFeed(e){return this.#e.ledger.isFeed(e)}isMessage(e){return this.#e.ledger.isMessage(e)}stats(){
return{...this.#e.ledger.stats}}timeline(e){return this.#e.ledger.timelines.get(e)?.saved}timelines(){let e=Array.from(this.#e.
ledger.timelines.values(),i=>i.saved),t=i=>parseFloat(i.newest?.server_time?.slice(19)??"")||0;return e.sort((i,r)=>+!i.
pinned-+!r.pinned||r.activityMillis-i.activityMillis||t(r)-t(i)||H(i.id,r.id))}blocks(){return this.#e.blocks.users()}outbox(){
return this.#e.outbox.operations.map(e=>({...e}))}messages(e,t=f(1)){let i=this.#e.ledger.timelines.get(e);return this.#n(
async()=>i?this.#e.ledger.read(i,t):[])}async window(e,t,i){let r=this.#e.ledger.timelines.get(e)??Li(Te(e),Te(e)),[n,o]=await this.#n(
()=>this.#e.views.windowOf(r,{last:t,count:i}));return o?[n,f(o.first,o.last)]:[n]}async view(e,t,i){let r=this.#e.ledger.
timelines.get(t)??Li(Te(t),Te(t)),[n,o]=await this.#n(()=>this.#e.views.viewOf(r,i));return this.#e.space.keepWindow(i,n),
[n,o&&await this.#o(e,o)]}setClockOffset(e,t){return this.#o(e,i=>i.expiry.setClockOffset(t))}clockWasSetBack(e){this.#e.
ledger.setBack=e}mayHaveExpired(e){return this.#e.expiry.isDue(e)}tick(e){return this.#o(e,()=>{})}connected(e){return this.
welcomed(e,{})}welcomed(e,t){return this.#o(e,i=>fl(i,t,!1))}hello(e){let t=this.#e.link.v2&&!this.#e.link.answered,i={knows_dialogs:!0,
knows_tags:!0,knows_withheld:!0,knows_terms:!0};return this.#o(e,r=>fl(r,i,!0),r=>{ol(r),!t&&!r.copies.unsure&&r.sender.
sendWithHello()})}flush(e,t){return this.#o(e,i=>i.reports.flush(t))}awaitsConfirmation(){return this.#e.reports.awaitsConfirmation()}disconnected(e){
return this.#o(e,pl)}receive(e,...t){return this.#o(e,async i=>{if(i.link.up)for(let r of t)await(h(r.id)===0?Xd(i,r):Yd(
i,r))})}async follow(e,t,i){Je(t);let r=Object.values(k).includes(i)&&t!==this.inbox;return y(r,"priority","must be 0 to\
 2, and not be given for the inbox"),this.#o(e,async n=>{let o=n.ledger.change(t)??await n.ledger.create(t,0);i===k.OnScreen&&
o.priority!==i&&!n.ledger.isSynced(o)&&(o.stale=!0,o.unseen=!0),o.probed&&=o.priority>k.Background||n.ledger.isSynced(o),
o.priority=i,o.refused=o.unfollowable=!1})}async load(e,t,{first:i,last:r}){return Q("first",i),Q("last",r),this.#t(e,t,
n=>{let o=n.ledger.change(t);Ze(o,f(i,r)),n.space.keepLoaded(o,f(i,r))})}async markRead(e,t,i){return this.#i(e,t,i,r=>r.
marks.markRead(t,i))}async markMainRead(e,t,i){return this.#i(e,t,i,r=>r.marks.markMainRead(t,i))}async setFollowing(e,t,i,r){
let n=this.timeline(t);return y(!!n?.threads&&!n.left,"timeline","must be a conversation of the user with collapsed thre\
ads"),Q("root",i),y(i>0&&i<=n.announced,"root","must be the SeqId of a message"),this.#s(e,t,o=>Fo(o,i,r))}async setBlocked(e,t,i){
return this.#e.blocks.check(t,i),this.#o(e,r=>r.blocks.set(t,i))}async markTagRead(e,t,i,r){return It("tag",[i]),this.#i(
e,t,r,n=>n.tagMarks.markTagRead(t,i,r))}async markUnread(e,t,i){return Q("seq",i),y(i>0,"seq","must be the SeqId of the \
first message that is unread again"),this.#t(e,t,({ledger:r})=>this.timeline(t).left?Oi(r,t,ze):Cd(r.change(t),i))}async updateDialog(e,t,i){
_s(i);let r=this.#e.settings.unsentAfter(t,i);return this.#s(e,t,n=>{n.unsent=r,Mi(n,{settings:Ht({},i)})})}async clear(e,t){
return this.#r(t),this.#t(e,t,i=>i.marks.clear(i.ledger.change(t),!1))}async hide(e,t){return this.#r(t),this.#t(e,t,i=>i.
marks.clear(i.ledger.change(t),!0))}async forget(e,t){return this.#r(t),this.#s(e,t,i=>this.#e.resets.forget(i))}async evict(e,t){
let i=this.#e.ledger.timelines.get(t),r=i?this.#e.space.objection(i):"";return y(!r,"timeline",r),this.#s(e,t,n=>this.#e.
space.evict(n))}usage(){return this.#n(()=>this.#e.space.usage())}keepUnconsumed(e){this.#e.space.consumed.add(e)}progress(){
return sl(this.#e)}markConsumed(e,t,i,r){return this.#s(e,t,n=>{n.consumed===i&&(n.consumed=Math.min(r,n.complete))})}async submit(e,t,{
salted:i=!1}={}){if("merge"in t&&t.merge&&t.kind==="edit"&&(t=Zd(t,await this.#n(()=>this.#e.outbox.latest(t)))),ja(t),this.#e.
outbox.operation(t.timeline,t.id))throw new _("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(t.id)} already`);return this.#o(
e,async r=>{let n=r.ledger.timelines.get(t.timeline)??await r.ledger.create(t.timeline,0);r.settings.replaceMute(t);let o=t.
kind==="append"?L(t):0;$t(n,o)===!1&&Fo(r.ledger.change(n.id),o,!0);let a=await r.outbox.prepare(n,t);r.outbox.enqueue(i&&
t.kind!=="leave"?await il(r.ledger,a):a)})}retry(e,t,i){return this.#o(e,r=>r.outbox.retry(t,i))}discard(e,t,i){return this.#o(
e,r=>{let n=r.outbox.operation(t,i);n&&r.outbox.discard(n)})}#t(e,t,i){return this.#o(e,r=>this.timeline(t)?i(r):Oi(r.ledger,
t,"UNKNOWN_TIMELINE"))}#i(e,t,i,r){return Q("seq",i),i>0?this.#t(e,t,r):this.#o(e,r)}#s(e,t,i){return this.#o(e,r=>{let n=r.
ledger.change(t);return n&&i(n)})}#r(e){y(!this.isFeed(e),"timeline","must not be one that the device always follows")}async#n(e){
if(this.failed)throw this.failed;try{return await e()}catch(t){throw this.failed=K(t,"STORE")}}#o(e,t,i=nl){let r=this.#e;
return this.#n(async()=>{r.ledger.begin(e);let n=r.copies.adopt();n&&r.resets.forget(n),await t(r),await r.stream.release(),
await r.dialogs.review(),await r.expiry.reviewLifetimes(),await r.space.review(),r.outbox.takeMuteChange()&&r.settings.outdate(),
r.settings.reviewMutes();for(let o of[...r.ledger.touched].sort((a,d)=>H(a.id,d.id)))await gh(r,o);return r.outbox.expire(),
r.outbox.takeMuteChange()&&r.settings.outdate(),r.settings.wake(),r.link.up&&await i(r),r.link.fence(),r.ledger.commit()})}};
async function Ko(s,e,t){s.ledger.timelines.has(e)||((await s.ledger.create(e,0)).fromNow=t),s.ledger.timelines.get(e).priority===
k.Background&&(s.ledger.change(e).priority=k.Followed)}async function gh(s,e){if((s.ledger.timelines.get(e.id)??e)!==e||
(s.ledger.out.changed.push(e.id),!s.ledger.timelines.has(e.id)))return;await s.catchUps.skipBlindly(e),await s.stream.dropUnreached(
e),s.ledger.storePreview(e),e.floor!==e.saved?.floor&&_t(e),await md(s.ledger,e),await s.threads.settleThreads(e),e.newestBlocked=
s.blocks.has(e.newest?.sender)||void 0,s.outbox.forgetSent(e),e.left&&s.resets.settleLeft(e),e.stale&&=!s.ledger.isFeed(
e.id),!e.saved&&s.ledger.account.forgotten?.includes(e.id)&&(s.link.setForgotten(e.id,!1),s.link.relist()),s.settings.settleDialog(
e);let t=e.saved?.unread??0;e.unread!==t&&s.ledger.emit({kind:"unread",timeline:e.id,from:t,to:e.unread}),s.holes.settle(
e),await Bd(s.ledger.store,e,s.ledger.writtenIn(e)),s.ledger.save(e),s.ledger.pending.add(e)}async function fl(s,e,t){pl(
s),s.link.connect(e,t),s.subscriptions.reset(),s.channels.reset(),s.marks.reset(),s.reports.reset(),await Ko(s,s.ledger.
inbox,!0),s.ledger.config.withoutPushes||(await Ko(s,s.ledger.deviceInbox,!1),await Ko(s,Ei,!0));for(let i of s.ledger.timelines.
values())Object.assign(i,ms),s.holes.endPull(i),s.ledger.pending.add(i);s.dialogs.beginListing()}function pl(s){s.link.up=
!1,s.audiences.disconnect(),s.outbox.disconnect()}var Pn=class s{constructor(e,t,i){this.options=e;this.disk=t;this.replica=i;this.queued=Promise.resolve();this.#e=!!t.readOnly,
this.#r()}#e;#t;static async open(e){let t=new br(e.store);return new s(e,t,await gl(t,e))}take(e){let t=this.queued.then(
()=>this.failed?Promise.reject(this.failed):e());return this.queued=t.catch(()=>this.#i()),t}fail(e){this.failed||(this.
failed=e,clearTimeout(this.#t),this.keeper?.failed(e))}recover(){let e=async()=>{this.disk.readOnly&&(await this.disk.probe(),
this.disk.retry(),await this.#s())};return this.take(e).catch(()=>this.#r())}async force(e){let t=this.disk.readOnly;this.
disk.retry();try{await e(await Hi.open(this.disk,this.options))}catch(i){throw this.disk.readOnly??=t,i}finally{await this.#s()}}async#i(){
this.failed||(this.disk.readOnly&&!this.#e?await this.#s():this.replica.failed&&this.fail(this.replica.failed))}async#s(){
try{this.replica=await gl(this.disk,this.options),this.#e=!!this.disk.readOnly,this.#r(),await this.keeper?.reopened()}catch(e){
this.fail(K(e,"STORE"))}}#r(){clearTimeout(this.#t),this.disk.readOnly&&!this.failed&&(this.#t=setTimeout(()=>{this.recover()},
this.disk.pause))}};async function gl(s,e){try{return(await Hi.open(s,e))[Ms]()}catch(t){if(!s.readOnly||(await s.store.
scan(Ae,Ae)).length===0)throw t;return(await Hi.open(s,e))[Ms]()}}var bh=256,vh=1e3,$i=class s{constructor(e,t){this.options=e;this.#e=t,t.keeper={reopened:()=>this.#S(),failed:i=>this.#T(
i)},this.#n=new hr(t.disk,(i,r)=>this.#R((n,o)=>n.follow(o,i,r))),this.#s=new ar({look:i=>this.#q(i),write:i=>this.#v(i),
ended:()=>!!t.failed}),this.#i=new fr({reader:`${e.user}#${e.device}`,status:()=>this.status,look:i=>this.#q(i),view:async(i,r)=>{
let[n,o]=await this.#h.view(this.#O(),i,r);return o&&this.#j(o),this.#r.overlaid(n)}}),this.#r=new gi(e.user,{watch:i=>this.#t.
watch(i),call:i=>this.#E(i),shownChanged:()=>this.#N(),overlayChanged:i=>this.#i.notify(r=>r.of==="window"&&r.timeline===
i)}),this.#t=new nr(e,{connected:i=>this.#A(i),frame:i=>this.#K(i),watched:(i,r)=>r?this.#H({kind:"refused",timeline:"",
reason:r.title}):this.#r.watching(i),measured:i=>this.#U(i),disconnected:()=>this.#L(),statusChanged:()=>this.#I(),suspending:()=>this.#D(
(i,r)=>i.flush(r,!0))})}#e;#t;#i;#s;#r;#n;#o=new gr;#a={listLoaded:!1,caughtUp:!1,readOnly:!1,clockOffset:0,clockError:0};#d;#l;#u;#m=new pr;#c;#f;#y=!1;#g=0;#p=0;static async open(e){
await Ra();let t=await Pn.open(e).catch(r=>Promise.reject(K(r,"STORE"))),i=new s(e,t);if(await t.take(()=>i.#S()).catch(
r=>t.fail(K(r,"STORE"))),t.failed)throw t.failed;return i}get#h(){return this.#e.replica}get status(){let{status:e}=this.#t;
return{...e,...this.#a,caughtUp:this.#a.caughtUp&&e.phase==="online"}}get clockOffset(){return this.#h.clockOffset}get offline(){
return!this.#t.wanted}#b={submit:e=>this.#v((t,i)=>t.submit(i,e,{salted:!0})),submitTimed:e=>this.#b.submit(e),submitMerging:e=>this.#b.
submit(e),retry:(e,t)=>this.#v((i,r)=>i.retry(r,e,t)),discard:(e,t)=>this.#v((i,r)=>i.discard(r,e,t)),follow:(e,t,i="")=>this.#$(
()=>this.#n.apply([this.#n.priorities.follow(i,e,t)])),followAgain:async(e,t,i)=>this.#h.timeline(e)&&this.#b.follow(e,t,
i),load:(e,t)=>this.#v((i,r)=>i.load(r,e,t)),markRead:(e,t)=>this.#v((i,r)=>i.markRead(r,e,t)),markMainRead:(e,t)=>this.#v(
(i,r)=>i.markMainRead(r,e,t)),setFollowing:(e,t,i)=>this.#v((r,n)=>r.setFollowing(n,e,t,i)),setBlocked:(e,t)=>this.#v((i,r)=>i.
setBlocked(r,e,t)),markUnread:(e,t)=>this.#v((i,r)=>i.markUnread(r,e,t)),markTagRead:(e,t,i)=>this.#v((r,n)=>r.markTagRead(
n,e,t,i)),clear:e=>this.#v((t,i)=>t.clear(i,e)),hide:e=>this.#v((t,i)=>t.hide(i,e)),updateDialog:(e,t)=>this.#v((i,r)=>i.
updateDialog(r,e,t)),forget:e=>(this.#_(),this.#v((t,i)=>(this.#n.priorities.forget(e),t.forget(i,e)))),evict:e=>this.#e.
take(()=>{let t=i=>{for(let r of this.#s.handlers.keys())i.keepUnconsumed(r);return i.evict(this.#O(),e)};return this.#e.
disk.readOnly?this.#e.force(t):this.#R(t)}),usage:()=>this.#q(e=>e.usage()),watch:async(e,t,i="")=>{let r=this.#r.watch(
i,[e,t]);for(let n of r)this.#H({kind:"news",frame:{presence:n}})},search:e=>this.#t.search(e),call:(e,t)=>t&&this.#k?this.#x(
e):this.#E(e),setOnline:async e=>{if(!e)return this.#M(()=>this.#t.setOnline(!1));this.#t.setOnline(!0),this.#e.disk.readOnly&&
await this.#e.recover()},stats:async()=>this.#h.stats(),messages:(e,t)=>this.#q(()=>this.#h.messages(e,t)).then(i=>i.filter(
r=>this.#h.isMessage(r)).map(Z)),logout:()=>this.close().then(()=>di(this.options.store))};run(e,...t){return this.#c?this.#c.
then(()=>this.run(e,...t)):this.#b[e](...t)}observe(e,t,i){if(ur(e))return Ji(()=>this.#r.observe(e,t),i);if(e.of!=="syn\
ced")return this.#i.add(e,t);let r={resolve:t,reject:i??vt};return this.#F(r).catch(r.reject),this.#o.add(r)}consume(e,t){
this.#s.handlers.set(e,t),this.#h.keepUnconsumed(e),this.#C(async()=>this.#G(this.#h.timelines().map(i=>i.id)))}leave(e){
this.#r.watch(e,[[],[]]),this.#C(()=>this.#n.apply(this.#n.priorities.leave(e)))}close(e=()=>this.#w()){return this.#c?this.#c.
then(()=>this.close(e)):(this.#C(async()=>this.#y=!0),this.#M(e))}abandon(){let e=this.#w();return this.#t.setOnline(!1),
e}#w(){return this.#e.take(async()=>this.#e.fail(we())).catch(Os)}async#M(e){if(!this.#k)return e();let t=new Promise(i=>{
let r=setTimeout(i,vh);this.#D((n,o)=>(this.#f=()=>{clearTimeout(r),i()},n.flush(o,!0)))});return this.#c=t.then(e).finally(
()=>this.#c=this.#f=void 0),this.#c}get#k(){let{phase:e,receiptsOnScreen:t}=this.#t.status;return e==="online"&&!!t}#x(e){
return this.#e.take(async()=>{let t=await this.#h.flush(this.#O(),!1);return this.#d?.upgraded&&t.frames.push(e),this.#j(
t),{}})}#_(){return this.#B((e,t)=>e.flush(t,!1)).then(()=>this.#m.flush(),Os)}async#E(e){return this.#k&&await this.#_(),
this.#t.call(e).finally(()=>this.#z(e))}async#S(){await this.#n.load();let{readOnly:e}=this.#e.disk,{listLoaded:t}=this.#h.
progress();this.#t.begin(e),this.#P({listLoaded:t,readOnly:!!e,clockOffset:this.clockOffset}),this.#s.handlers.forEach((i,r)=>this.
consume(r,i)),this.#i.notify(()=>!0),this.#W(0)}#T(e){this.#W(void 0),this.#r.end(),this.#t.fail(e)}#A(e){return this.#r.
connected(e.upgraded),this.#B((t,i)=>(this.#d=e,e.upgraded?t.hello(i):t.welcomed(i,e.welcome))).then(()=>this.#m.flush(),
Os)}#L(){this.#l=void 0,this.#f?.(),this.#r.disconnected(),this.#P({caughtUp:!1}),this.#D((e,t)=>e.disconnected(t))}#I(){
this.#i.notify(e=>e.of==="status"),this.#o.review(this.#t.status,!1)}#P(e){let t=JSON.stringify(this.#a);JSON.stringify(
Object.assign(this.#a,e))!==t&&this.#I()}#U(e){this.#C(async()=>{await this.#R((i,r)=>i.setClockOffset(r,e.clockOffset));
let{clockOffset:t}=this;this.#P({clockOffset:t,clockError:e.clockError+Math.abs(e.clockOffset-t)})})}async#F(e){this.#t.
hurry(),await this.#v((o,a)=>o.receive(a,{dialogs_changed:{}}));let t=this.#t.status.phase!=="online";t&&await new Promise(
o=>e.connected=o);let r=this.#h.timelines().filter(o=>o.priority>k.Background&&!o.fromNow&&!o.left).filter(o=>!t||!o.listed&&
o.id!==this.#h.inbox).map(o=>o.id),n=await So(this.options.user,r,o=>this.#t.call(o));await this.#v((o,a)=>(e.begun=!0,o.
receive(a,...n)))}async#V(e){if(this.#a.listLoaded&&this.#a.caughtUp&&this.#d?.alive&&!this.#o.waiting)return;let{listLoaded:t,
caughtUp:i,sent:r}=this.#h.progress();t&&!this.#a.listLoaded&&this.#N(),this.#P({listLoaded:t,caughtUp:!!this.#d?.alive&&
(i||this.#a.caughtUp)}),this.#o.review(this.#t.status,i&&r),!(!e||!i||!this.#o.waiting||this.#h.awaitsConfirmation())&&this.#j(
await this.#h.flush(this.#O(),!0),!1)}#N(){let e=i=>this.#h.timeline(i)?.priority,t=()=>new Set(this.#r.shown.all);this.#C(
()=>this.#n.apply(this.#n.priorities.review(t(),e,this.#a.listLoaded)))}async#q(e){let t=()=>this.#e.take(async()=>{if(this.#y)
throw we();return this.#h.mayHaveExpired(this.#O())&&await this.#R((i,r)=>i.tick(r)),e(this.#h)});return t().catch(i=>this.#e.
disk.readOnly?t():Promise.reject(i))}#O(){return this.#p=Math.max(this.#p,this.#g-Date.now()),this.#h.clockWasSetBack(this.#p),
this.#g=Date.now()+this.#p}async#R(e){this.#j(await e(this.#h,this.#O()))}#B(e){return this.#e.take(()=>this.#R(e))}#v(e){
return this.#$(()=>this.#R(e))}#$(e){let{disk:t}=this.#e;return this.#e.take(()=>t.readOnly?Promise.reject(t.readOnly):e())}#C(e){
this.#e.take(e).catch(Os)}#D(e){this.#B(e).catch(Os)}#z({update_dialogs:e,sync_dialogs:t,update_blocks:i,ack:r}){!e&&!t&&
!i&&r?.reader!==this.options.user||this.#D((n,o)=>n.receive(o,{dialogs_changed:{}}))}#K(e){if(this.#c&&!(e.confirmed??e.
report_failed??e.done))return;if(this.#r.received(e),this.#l&&this.#l.length<bh)return void this.#l.push(e);let t=this.#l=
[e];this.#D((i,r)=>(this.#l===t&&(this.#l=void 0),i.receive(r,...t)))}#j(e,t=!0){let{frames:i,events:r,changed:n,wake:o}=e;
if(this.#W(o),this.#d?.alive)for(let d of i)this.#r.sent(d);this.#m.send(this.#d,i,this.#e.queued),this.#h.awaitsConfirmation()||
this.#f?.(),this.#i.take(e);for(let d of r)this.#H(d);this.#G(n),this.#r.shown.all.size+this.#n.priorities.beneath.size>
0&&this.#N(),(this.#d?.alive&&!this.#a.caughtUp||this.#o.waiting)&&this.#C(()=>this.#V(t))}#W(e){if(clearTimeout(this.#u),
e===void 0)return;let t=Math.min(Math.max(0,e-this.#O()),2**31-1);this.#u=setTimeout(()=>this.#D((i,r)=>i.tick(r)),t)}#H(e){
if(this.#e.disk.readOnly)return;this.#r.take(e);let{onEvent:t}=this.options;t&&queueMicrotask(()=>t(Ka(e)))}#G(e){if(!this.#e.
disk.readOnly)for(let t of e)this.#s.wake(t,this.#h.timeline(t))}};function Os(){}var Rn=class s{#e;#t;#i=new Xs;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=e,this.#t=t}static async open(e){
ul(e);let t=i=>$i.open({...e,offline:i});return new s(e.user,new ci(await t(e.offline),t,e.store))}async send(e,t){return On(
t),this.submit({...t,kind:"append",timeline:e})}async edit(e,t,i){return On(i),this.submit({...i,kind:"edit",timeline:e,
target:t})}recall(e,t){return this.submit({kind:"recall",timeline:e,target:t})}react(e,t,i){return this.#s("react",e,t,i)}unreact(e,t,i){
return this.#s("unreact",e,t,i)}async#s(e,t,i,r){return Q("seq",i),De("key",r,64),this.send(t,{type:"reaction",tags:[`${e}\
/${i}/${r}`]})}leave(e){return this.submit({kind:"leave",timeline:e})}set(e,t){return this.send(this.settings,{type:e,payload:t})}async submit(e){
ll(e);let t=e.id||Zt(),i=e.kind==="append"?new Date(Date.now()+this.#t.clockOffset).toISOString():"",r=e.merge&&(e.payload??
null)===null?void 0:ke(e.payload??""),n=yh(e);e.kind==="append"&&!(rt in n)&&this.#i.reset(e.timeline);let o=typeof e.timerSeconds==
"number"?"submitTimed":"submit",a=e.merge?"submitMerging":o;return await this.#t.run(a,{...e,id:t,payload:r,attributes:n,
clientTime:e.clientTime||i}),t}retry(e,t){return this.#t.run("retry",e,t)}discard(e,t){return this.#t.run("discard",e,t)}async follow(e,t){
Je(e);let i=Object.values(k).includes(t)&&e!==this.inbox;return y(i,"priority","must be 0 to 2, and not be given for the\
 inbox"),this.#t.run("follow",e,t)}async load(e,t){return zo(t),this.#t.run("load",e,t)}markRead(e,t){return this.#t.run(
"markRead",e,t)}markMainRead(e,t){return this.#t.run("markMainRead",e,t)}followThread(e,t){return this.#t.run("setFollow\
ing",e,t,!0)}leaveThread(e,t){return this.#t.run("setFollowing",e,t,!1)}block(e){return this.#t.run("setBlocked",e,!0)}unblock(e){
return this.#t.run("setBlocked",e,!1)}markTagRead(e,t,i){return this.#t.run("markTagRead",e,t,i)}markUnread(e,t){return this.#t.
run("markUnread",e,t)}async updateDialog(e,t){return _s(t),this.#t.run("updateDialog",e,{...t,attributes:{...t.attributes}})}mute(e,t){
return this.#r(e,{muted:t})}muteUntil(e,t){return this.#r(e,{muted:t!==0,mutedUntilMillis:t})}setNotificationLevel(e,t,i=0){
let r=t!=="everything";return this.#r(e,{muted:r,notificationLevel:t,mutedUntilMillis:i})}pin(e,t){return this.#r(e,{pinned:t})}setMarkedUnread(e,t){
return this.#r(e,{markedUnread:t})}setDialogAttributes(e,t){return this.#r(e,{attributes:t})}async#r(e,t){return _s(t,Object.
keys(t)),this.updateDialog(e,t)}clear(e){return this.#t.run("clear",e)}hide(e){return this.#t.run("hide",e)}forget(e){return this.#t.
run("forget",e)}async evict(e){return Je(e),this.#t.run("evict",e)}usage(){return this.#t.run("usage")}async watch(e,t){
return Sn(e,t),this.#t.run("watch",[...e],[...t])}async call(e){return yo(e),this.#t.run("call",e)}async search(e){return yo(
{search:e}),this.#t.run("search",e)}async setTyping(e,t){Je(e),y(typeof t=="boolean","typing","must be true or false");let i=this.#i.
next(e,t);i&&await this.signal(e,i).catch(r=>{if(this.#i.reset(e),r.reason!=="OFFLINE")throw r})}async signal(e,t,i=""){
On({type:t,payload:i});let r={timelines:[e],sender:this.#e,type:t,payload:ke(i)};Ua(e,t,r.payload),await this.#t.run("ca\
ll",{signal:r},!0)}setOnline(e){return this.#t.run("setOnline",e)}async sync(e={}){return ml(e),td(this.#t,e)}async suspend(){
return this.#t.suspend()}async resume(){return this.#t.resume()}stats(){return this.#t.run("stats")}async messages(e,t){
return t!==void 0&&zo(t),this.#t.run("messages",e,t)}status(e){return this.#t.observe({of:"status"},e)}outbox(e){return this.#t.
observe({of:"outbox"},e)}timelines(e){return this.#t.observe({of:"timelines"},e)}threads(e){return this.timelines(t=>e(t.
flatMap(i=>i.unreadThreads??[]).sort((i,r)=>r.activityMillis-i.activityMillis)))}blocks(e){return this.#t.observe({of:"b\
locks"},t=>e(t.filter(i=>typeof i=="string")))}totals(e){let t=i=>e(Array.isArray(i)?Wt(i):i);return this.#t.observe({of:"\
timelines",totals:!0},t)}window(e,t,i,r){return Q("last",t),Q("count",i),this.view(e,{last:t,count:i},r)}view(e,t,i){cl(
t);let r={...t,of:"window",timeline:e,last:t.last??0},n=o=>({...o,messages:o.messages.filter(a=>jt(r,a)),pending:o.pending.
filter(a=>Zs(r,a))});return this.#t.observe(r,o=>i(o.summaries?o:n(o)))}presence(e,t,i){return Ji(()=>(Sn(e,[]),this.#t.
observe({of:"presence",users:[...e]},t,i)),i)}typing(e,t,i){return this.#n("typing",e,t,i)}receipts(e,t,i){let r=0,n=o=>(r++===
0||o)&&t(o??{});return this.#n("receipts",e,n,i)}show(e,t){return this.#n("shown",e,()=>{},t)}#n(e,t,i,r){return Ji(()=>(Sn(
[],[t]),y(t!==this.inbox,"timeline","must not be the inbox"),this.#t.observe({of:e,timeline:t},i,r)),r)}consume(e,t){this.#t.
consume(e,t)}close(){return this.#t.close()}logout(){return this.#t.run("logout")}};function yh({kind:s,attributes:e,silent:t,
tags:i}){let r=[...new Set(i)];It("tags",r);let n={...e};return(t||ti(r[0]))&&(n[rt]??=""),i&&(n[Ce]=r.join(`
`)),i?.length===0&&s!=="edit"&&delete n[Ce],n}function Cn(s){return new Promise(e=>s.aborted?e(0):s.addEventListener("abort",e))}var Dn=class{constructor(e,t,i,r){this.
name=e;this.fenced=t;this.ended=i;this.hold=r;this.#r=e+`
fenced`,this.#n=e+`
term `;let n={signal:i};i.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),n),globalThis.document?.addEventListener("resume",()=>this.#o(!1),n),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),n),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),n)}#e=new AbortController;#t=!1;#i=!1;#s=Promise.
resolve();#r;#n;run(){let e=()=>this.#a().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#r,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),i=t.find(n=>n.name===this.name)?.clientId;
!(this.fenced&&t.some(n=>n.name===this.#r&&n.clientId===i))||this.#t||!e()||(this.#i=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#a(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#i?{steal:!0}:
{signal:e.signal};this.#i=!1;try{this.#t?await Cn(e.signal):await navigator.locks.request(this.name,t,()=>this.#d(e))}catch(i){
if(i.name!=="AbortError")throw i}finally{e.abort()}}}async#d(e){if(e.signal.aborted)return;let t=Zt(),i=navigator.locks.
request(this.#n+t,async()=>{let{held:r=[]}=await navigator.locks.query(),o=r.filter(a=>a.name.startsWith(this.#n)).map(a=>a.
name.slice(this.#n.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,i]),await Promise.race([Cn(e.signal),i]),this.fenced&&this.#t||await i}};var wh=5e3,An=class{constructor(e,t){this.host=e;this.term=t}#e=new Map;#t=[];#i;#s=Promise.resolve();async run(){let{id:e,
over:t}=this.term,i;this.#n();try{i=await this.host.openStore();let o=d=>this.#r({is:"event",from:e,event:d}),a=this.#i=
await $i.open({...this.host.options,store:i,onEvent:o});a.observe({of:"status"},({phase:d,error:l})=>{d==="failed"&&l.reason!==
"CLOSED"&&this.#o(l)}),this.host.consumers.forEach((d,l)=>a.consume(l,d)),this.#n()}catch(o){this.#o($e(o))}await Cn(t),
this.host.say({is:"resigned",from:e}),await this.#i?.abandon(),i?.close?.();let r=new AbortController,n=setTimeout(()=>r.
abort(),wh);await Promise.allSettled(this.#t.map(o=>this.#u(o,r.signal,()=>{}))),clearTimeout(n)}async close(e){this.#i?
await this.#i.close(async()=>e()):e()}consume(e,t){this.#i?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==
this.term.id))switch(e.is){case"who":return this.#n(e.from);case"resigned":return this.#n();case"request":return this.#a(
e.from,e.id,e.request);case"unsubscribe":return this.#e.get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.
observations.delete(e.id)}}#r(e){this.term.over.aborted||this.host.say(e)}#n(e){let t=this.#i;this.#r({is:t?"holder":"op\
ening",from:this.term.id,to:e,live:!0,offline:t?.offline})}#o(e){this.term.over.aborted||(this.#t=[...this.#e.keys()].filter(
t=>t!==this.host.id),this.#r({is:"failed",from:this.term.id,error:e}))}#a(e,t,i){let r=this.#i,n=this.#l(e),o=this.term.
id,a=g=>this.#r({is:"result",from:o,to:e,id:t,result:g}),d=g=>this.#r({is:"result",from:o,to:e,id:t,error:$e(g)});if("qu\
ery"in i){let g=x=>this.#d(x,a),v=i.query.of==="status"?g:a;return void n.observations.set(t,r.observe(i.query,v,d))}let{
command:l,args:c}=i;l==="setOnline"&&this.#r({is:"online",from:o,online:!!c[0]});let m=l==="watch"||l==="follow"||l==="f\
ollowAgain";r.run(l,...m?[...c,e]:c).then(a,d).then(()=>l==="logout"&&this.#o($e(we())))}#d(e,t){let i=async()=>{e.phase===
"stopped"&&await this.#i.options.store.scan("","").catch(()=>{})};this.#s=this.#s.then(i).then(()=>t(e))}#l(e){let t=this.#e.
get(e);if(t)return t;let i={observations:new Map};this.#e.set(e,i);let r=()=>{this.#e.delete(e),i.observations.forEach(n=>n()),
this.#i.leave(e)};return this.#u(e,this.term.over,r).catch(()=>{}),i}#u(e,t,i){return navigator.locks.request(`${this.host.
name}/${e}`,{signal:t},i)}};var Yo="records",bl=0,vl=s=>[s];async function Zo(s,e){let t=new Xo(s,e);return await t.open(),{async scan(i,r){if(r<i)return[];let n=IDBKeyRange.bound(
i,r),[o,a]=await t.transact("readonly",l=>[l.getAllKeys(n),l.getAll(n)]),d=a.result;return o.result.map((l,c)=>[l,d[c]])},
commit:i=>t.transact("readwrite",r=>{for(let[n,o]of i.deletes)n<=o&&r.delete(IDBKeyRange.bound(n,o));for(let[n,o]of i.puts)
r.put(o,n)}),close:()=>t.end()}}var Jo=()=>new _("STORE","the browser has cleared the local store"),kh=["InvalidStateErr\
or","AbortError","UnknownError"],Xo=class{constructor(e,t){this.name=e;this.term=t}#e;#t;#i;#s;async open(){try{if(this.#t=
await this.#n(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.lowerBound(
[]));for(let i of e)t.put("",vl(i))})}catch(e){throw this.end(K(e,"STORE"))}}end(e=new _("STORE","the local store is clo\
sed")){return this.#e?.close(),this.#s??=e}transact(e,t){return this.#o(e,t).catch(async i=>{if(this.#s||!kh.includes(i?.
name))throw i;return await(this.#i??=this.#r().finally(()=>this.#i=void 0)),this.#o(e,t)}).catch(i=>Promise.reject(this.#s??
K(i,"STORE")))}async#r(){this.#e.close(),await this.#n()!==this.#t&&this.end(Jo())}async#n(){let e=pe(globalThis.indexedDB,
"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((i,r)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(Yo).put(Math.random(),bl);this.end(Jo()),e.transaction.abort()},e.onsuccess=()=>i(
e.result),e.onerror=()=>r(e.error?.name==="VersionError"?this.end(Ks()):e.error)});t.onversionchange=({newVersion:i})=>this.
end(i===null?Jo():Ks());try{return(await Qo(t,"readonly",i=>i.get(bl))).result}finally{this.#e=t,this.#s&&t.close()}}async#o(e,t){
let{term:i}=this;if(this.#s||i?.over.aborted)throw this.end();if(!i)return Qo(this.#e,e,t);let r=vl(i.id),n;try{let o=await Qo(
this.#e,e,a=>(e==="readonly"?n=a.count(r):(a.add("",r),a.delete(r)),t(a)));if(!n?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw i.end(),this.end()}};function Qo(s,e,t){return new Promise((i,r)=>{let n=s.transaction(Yo,
e,{durability:"strict"});n.onabort=()=>r(n.error??"the transaction was aborted");try{let o=t(n.objectStore(Yo));n.oncomplete=
()=>i(o),n.commit?.()}catch(o){r(o),n.abort()}})}var yl=s=>new _("UNSUPPORTED",`${s} needs a newer version in the tab that holds the store: reload that tab`);function wl(){}
var En=class{constructor(e,t){this.user=e;this.holder=t;this.#e=new gi(e,{watch:({presence:i=[],receipts:r=[]})=>{t.run(
"watch",i,r).then(()=>this.#e.watching({receipts:r}),wl)},call:i=>t.run("call",i),shownChanged:()=>this.#a()}),this.#i=[
t.observe({of:"status"},({phase:i})=>this.#o(i==="online")),t.observe({of:"timelines"},i=>{this.#s=new Map(i.map(r=>[r.id,
r.priority])),this.#a()})]}#e;#t=new bi;#i;#s;#r=!1;does(e,t){if(["search","evict","usage"].includes(e))throw yl(e);return e===
"watch"&&this.#e.watch("",t),e!=="follow"?e==="watch"||e==="followAgain":(this.#t.follow("",...t),this.#t.beneath.has(t[0]))}observe(e,t){
if(e.of==="synced")throw yl("sync");if(ur(e))return this.#e.observe(e,t);if(e.of==="status")return this.holder.observe({
of:"status"},n=>t(xh(n)));if(e.of==="timelines"&&!("totals"in e))return this.#n(t);if(e.of!=="window"||!e.around)return;
let i=e.around+(e.after??0),r={...e,last:i,count:e.count+(e.after??0)};return this.holder.observe(r,n=>t({...n,newer:i<n.
timeline.complete}))}take(e){e.kind==="news"&&this.#e.received(e.frame),this.#e.take(e)}end(){this.#e.end(),this.#a(new Set),
this.#s=void 0;for(let e of this.#i)e()}#n(e){let t=[],i,r=()=>i&&e(mr(i,t,this.user)),n=[this.holder.observe({of:"outbo\
x"},o=>{t=o,r()}),this.holder.observe({of:"timelines"},o=>{i=o,r()})];return()=>n.forEach(o=>o())}#o(e){e!==this.#r&&(this.#r=
e,e?this.#e.connected(!1):this.#e.disconnected())}#a(e=this.#e.shown.all){let t=this.#s;if(t)for(let i of this.#t.review(
e,r=>t.get(r),!0))t.set(...i),this.holder.run("follow",...i).catch(wl)}},xh=s=>({...s,listLoaded:!0,caughtUp:s.phase==="\
online"});async function ia(s){pe(globalThis.navigator?.locks,"navigator.locks","use Device.open"),pe(globalThis.BroadcastChannel,
"BroadcastChannel","use Device.open"),hl(s);let e=async i=>{let r=new ta({...s,offline:i});return await r.opened,r},t=new ci(
await e(s.offline),e);return Th(t,xl(s)),new Rn(s.user,t)}var xl=({name:s,user:e,device:t})=>s??`tidemark/${e}#${t}`;function Th(s,e){
let t;s.suspending=()=>{t??=new BroadcastChannel(e),t.onmessage=({data:i})=>i.is==="failed"&&s.close()},s.observe({of:"s\
tatus"},({suspended:i})=>{i||(t?.close(),t=void 0)})}var kl=1e3,_h=2,ea=6,ta=class{constructor(e){this.options=e;this.#e=
Zt();this.#s=new AbortController;this.#n=new Map;this.#o=new Map;this.#d=0;this.#m=0;this.#c=!1;this.#f=Date.now();this.
status=ai;this.#y=new li;this.#t=xl(e),this.offline=!!e.offline,this.#i=new BroadcastChannel(this.#t);let{signal:t}=this.#s;
this.#a=new Dn(this.#t,!e.store,t,i=>this.#I(i)),this.#r=navigator.locks.request(`${this.#t}/${this.#e}`,()=>{this.#i.onmessage=
({data:r})=>this.#_(r),this.#x({is:"who",from:this.#e});let i=setInterval(()=>this.#P(),kl);return this.#a.run().finally(
()=>clearInterval(i))}).catch(i=>this.#A(K(i,"STORE"))),this.observe({of:"status"},i=>this.status=i),this.opened=this.run(
"stats").then(()=>this.run("stats"))}#e;#t;#i;#s;#r;#n;#o;#a;#d;#l;#u;#m;#c;#f;#y;#g;get clockOffset(){return this.status.
clockOffset}run(e,...t){return e==="logout"&&this.#s.signal.aborted?this.#b():(e==="setOnline"&&(this.offline=!t[0]),this.#p(
e,t).then(i=>(this.#y.note(e,t),i)))}#p(e,t,i=!1){return new Promise((r,n)=>{this.#s.signal.throwIfAborted(),this.#w({request:{
command:e,args:structuredClone(t)},plain:i,resolve:r,reject:n})})}observe(e,t,i){return this.#h(e,{resolve:t,reject:i??vt})}#h(e,t){
let i=this.#w({...t,request:{query:e}});return this.#s.signal.aborted?this.#L(i):this.#c&&e.of==="status"&&queueMicrotask(
()=>this.#T(i,this.status)),()=>{this.#n.get(i)?.stop?.(),this.#n.delete(i),this.#l&&this.#x({is:"unsubscribe",from:this.#e,
to:this.#l,id:i})}}consume(e,t){this.#o.set(e,t),this.#u?.consume(e,t)}async close(){this.#k(),this.#l&&await this.run("\
markRead","",0).catch(()=>{});let e=()=>this.#A(we());this.#u?await this.#u.close(e):e(),await this.#r}async#b(){await this.#r,
await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw we();let t=await(this.options.store??Zo)(this.#t);
await di(t).finally(()=>t.close?.())})}#w(e){let t=++this.#d;return this.#n.set(t,e),this.#l&&this.#M(t,e),t}#M(e,t){let{
request:i}=t,r=t.plain?void 0:this.#g;try{if("query"in i)t.stop=r?.observe(i.query,n=>this.#T(e,n));else if(r?.does(i.command,
i.args))return this.#T(e,void 0)}catch(n){return queueMicrotask(()=>this.#T(e,void 0,$e(n)))}t.stop||this.#x({is:"reques\
t",from:this.#e,to:this.#l,id:e,request:i})}#k(){for(let e of this.#n.values())e.stop?.(),e.stop=void 0;this.#g?.end(),this.#g=
void 0}#x(e){this.#s.signal.aborted||((!e.to||e.to!==this.#e&&e.to!==this.#u?.term.id)&&this.#i.postMessage(e),queueMicrotask(
()=>this.#_(e)))}#_(e){if(!this.#s.signal.aborted&&(this.#u?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||
e.is==="holder"||e.is==="result")&&this.#U(e.from),e.is){case"holder":return this.#l||(this.offline=!!e.offline),this.#E(
e.from,!!e.live);case"result":return e.from===this.#l?this.#T(e.id,e.result,e.error):void 0;case"online":return void(this.
offline=!e.online);case"event":return this.#g?.take(e.event),this.options.onEvent?.(e.event);case"failed":return this.#A(
new _(e.error.reason,e.error.message))}}#E(e,t){if(e===this.#l)return;let i=!!this.#l;this.#l=void 0,this.#k(),t||(this.#g=
new En(this.options.user,{run:(n,...o)=>this.#p(n,o,!0),observe:(n,o)=>this.#h(n,{resolve:o,plain:!0})})),this.#l=e,this.#c=
!1;let r=[...this.#n];this.#y.repeat(this),this.#S(e,i,r),this.offline&&this.#w({request:{command:"setOnline",args:[!1]},
resolve(){}})}#S(e,t=!0,i=[...this.#n]){for(let[r,n]of i)n.stop||(n.repeated=t,t&&"query"in n.request&&this.#x({is:"unsu\
bscribe",from:this.#e,to:e,id:r}),this.#M(r,n))}#T(e,t,i){let r=this.#n.get(e);r&&(i||"command"in r.request)&&this.#n.delete(
e),!i||r?.repeated&&i.reason==="MESSAGE_ID_CONFLICT"?r?.resolve(t):r?.reject?.(new _(i.reason,i.message))}#A(e){if(!this.#s.
signal.aborted){this.#s.abort(e),this.#k(),this.#i.close();for(let t of this.#n.keys())this.#L(t)}}#L(e){let{request:t,reject:i}=this.#n.
get(e),r=this.#s.signal.reason,n={...this.status,phase:"failed",caughtUp:!1,error:$e(r)};"query"in t&&t.query.of==="stat\
us"&&queueMicrotask(()=>this.#T(e,n)),("command"in t||t.query.of==="synced")&&i?.(r)}async#I(e){let t={...this.options,offline:this.
offline},i=this.#t,r=()=>t.store?.(i)??Zo(i,e),n={id:this.#e,name:i,options:t,consumers:this.#o,openStore:r,say:this.#x.
bind(this)};this.#u=new An(n,e),await this.#u.run()}#P(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#f>ea*kl;
if(this.#f=Date.now(),e&&this.#l&&this.#l!==this.#u?.term.id&&this.#S(this.#l),++this.#m%_h===0&&this.#x({is:"who",from:this.#e}),
!(this.#m<ea)){if(!this.#c){this.#c=!0;let t=$e(ie("the tab that holds the store does not answer"));this.#F({...this.status,
phase:"connecting",caughtUp:!1,error:t})}this.#a.takeOver(()=>this.#m>=ea).catch(()=>{})}}#U(e){this.#m=0,!(e!==this.#l||
!this.#c)&&(this.#c=!1,this.#S(e))}#F(e){for(let[t,{request:i}]of this.#n)"query"in i&&i.query.of==="status"&&queueMicrotask(
()=>this.#T(t,e))}};function Tl(s){let e=s.shift(),t=(e.hello?21e3:16e4)-JSON.stringify(e).length,i=[];for(;s.length>0&&i.length<60;){let{history:r,
...n}=s[0];if(t-=JSON.stringify(s[0]).length+1,t<0||n.report||r&&(!e.hello||i.length>0))break;s.shift(),r&&(e={...e,history:r}),
e.report&&e.id===void 0?e={...e,id:"0",...n}:i.push(n)}return JSON.stringify(i.length>0?{...e,frames:i}:e)}function sa({
frames:s,...e}){return s?.length?s.flatMap(sa):[e]}var ra="tidemark.v1.json",_l="tidemark.v2.json",Mh="tidemark.credit";function na(s,e=pe(globalThis.WebSocket,"WebSocket",
"pass one")){let t=e===globalThis.WebSocket||"protocol"in Object(e.prototype),i=t?[_l,ra,Mh]:ra,r=n=>{try{return new e(n,
i)}catch(o){if(!t)throw o;return new e(n,ra)}};return $a(s,(n,o)=>Oh(r(n.replace(/^http/,"ws")+"/v1/connect"),o))}function Oh(s,e){
let t=[],i=!1,r,n=()=>{for(;t.length>0;)s.send(r?Tl(t):JSON.stringify(t.shift()))},o=d=>e.closed(d),a=async()=>{s.protocol===
_l&&(r=ir.get(t[0]?.hello??{})),r&&(t[0]={...t[0],hello:{...t[0].hello,announce_large:!0}},await r()),i=!0,n()};return s.
addEventListener("open",()=>{a().catch(o)}),s.addEventListener("message",({data:d})=>{try{for(let l of sa(JSON.parse(String(
d))))l.checkpoint?s.send(JSON.stringify({checkpoint:l.checkpoint})):e.frame(l)}catch(l){o(l)}}),s.addEventListener("erro\
r",()=>o(ie("the WebSocket has failed"))),s.addEventListener("close",()=>o(ie("the WebSocket was closed"))),{send(d){t.push(
d),i&&(r?t.length===1&&Promise.resolve().then(n).catch(o):n())},close:()=>s.close()}}async function Ss(s,e,t){let i=t?{Authorization:"Bearer "+t}:void 0,r=await fetch("api/"+s,e&&{method:"POST",headers:i,body:JSON.
stringify(e)});if(r.status===401)throw new bt("This device was signed out. Wipe it, and sign in again.");if(!r.ok)throw new Error(
await r.text());return r.json()}var Ml=async()=>(await Ss("gateways")).map(s=>s.startsWith("/")?location.origin+s:s),Ol=()=>Ss(
"search-server"),In=(s,e)=>Ss("sign-in",{user:s,device:e}),Ln=class{constructor(e){this.session=e}session;token=()=>Ss("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,t){return this.#e("membe\
rs",{conversation:e,members:t})}remove(e,t){return this.#e("remove",{conversation:e,user:t})}rename(e,t){return this.#e(
"rename",{conversation:e,title:t})}setTimer(e,t){return this.#e("timer",{conversation:e,seconds:t})}endRetention(e){return this.#e(
"lifetime",{conversation:e,seconds:0})}setPermissions(e,t){return this.#e("permissions",{conversation:e,...t})}ask(e,t){
return this.#e("ask",{conversation:e,seq_id:t})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e("sub\
scription",{subscription:e})}async#e(e,t){return Ss(e,t,await this.token())}};var Sl=11;function Ph(s,e){var t=e.attributes,i,r,n,o,a;if(!(e.nodeType===Sl||s.nodeType===Sl)){for(var d=t.length-1;d>=
0;d--)i=t[d],r=i.name,n=i.namespaceURI,o=i.value,n?(r=i.localName||r,a=s.getAttributeNS(n,r),a!==o&&(i.prefix==="xmlns"&&
(r=i.name),s.setAttributeNS(n,r,o))):(a=s.getAttribute(r),a!==o&&s.setAttribute(r,o));for(var l=s.attributes,c=l.length-
1;c>=0;c--)i=l[c],r=i.name,n=i.namespaceURI,n?(r=i.localName||r,e.hasAttributeNS(n,r)||s.removeAttributeNS(n,r)):e.hasAttribute(
r)||s.removeAttribute(r)}}var qn,Rh="http://www.w3.org/1999/xhtml",le=typeof document>"u"?void 0:document,Ch=!!le&&"cont\
ent"in le.createElement("template"),Dh=!!le&&le.createRange&&"createContextualFragment"in le.createRange();function Ah(s){
var e=le.createElement("template");return e.innerHTML=s,e.content.childNodes[0]}function Eh(s){qn||(qn=le.createRange(),
qn.selectNode(le.body));var e=qn.createContextualFragment(s);return e.childNodes[0]}function Lh(s){var e=le.createElement(
"body");return e.innerHTML=s,e.childNodes[0]}function Ih(s){return s=s.trim(),Ch?Ah(s):Dh?Eh(s):Lh(s)}function jn(s,e){var t=s.
nodeName,i=e.nodeName,r,n;return t===i?!0:(r=t.charCodeAt(0),n=i.charCodeAt(0),r<=90&&n>=97?t===i.toUpperCase():n<=90&&r>=
97?i===t.toUpperCase():!1)}function qh(s,e){return!e||e===Rh?le.createElement(s):le.createElementNS(e,s)}function jh(s,e){
for(var t=s.firstChild;t;){var i=t.nextSibling;e.appendChild(t),t=i}return e}function oa(s,e,t){s[t]!==e[t]&&(s[t]=e[t],
s[t]?s.setAttribute(t,""):s.removeAttribute(t))}var Pl={OPTION:function(s,e){var t=s.parentNode;if(t){var i=t.nodeName.toUpperCase();
i==="OPTGROUP"&&(t=t.parentNode,i=t&&t.nodeName.toUpperCase()),i==="SELECT"&&!t.hasAttribute("multiple")&&(s.hasAttribute(
"selected")&&!e.selected&&(s.setAttribute("selected","selected"),s.removeAttribute("selected")),t.selectedIndex=-1)}oa(s,
e,"selected")},INPUT:function(s,e){oa(s,e,"checked"),oa(s,e,"disabled"),s.value!==e.value&&(s.value=e.value),e.hasAttribute(
"value")||s.removeAttribute("value")},TEXTAREA:function(s,e){var t=e.value;s.value!==t&&(s.value=t);var i=s.firstChild;if(i){
var r=i.nodeValue;if(r==t||!t&&r==s.placeholder)return;i.nodeValue=t}},SELECT:function(s,e){if(!e.hasAttribute("multiple")){
for(var t=-1,i=0,r=s.firstChild,n,o;r;)if(o=r.nodeName&&r.nodeName.toUpperCase(),o==="OPTGROUP")n=r,r=n.firstChild,r||(r=
n.nextSibling,n=null);else{if(o==="OPTION"){if(r.hasAttribute("selected")){t=i;break}i++}r=r.nextSibling,!r&&n&&(r=n.nextSibling,
n=null)}s.selectedIndex=t}}},Ps=1,Rl=11,Cl=3,Dl=8;function Rt(){}function Uh(s){if(s)return s.getAttribute&&s.getAttribute(
"id")||s.id}function Fh(s){return function(t,i,r){if(r||(r={}),typeof i=="string")if(t.nodeName==="#document"||t.nodeName===
"HTML"){var n=i;i=le.createElement("html"),i.innerHTML=n}else if(t.nodeName==="BODY"){var o=i;i=le.createElement("html"),
i.innerHTML=o;var a=i.querySelector("body");a&&(i=a)}else i=Ih(i);else i.nodeType===Rl&&(i=i.firstElementChild);var d=r.
getNodeKey||Uh,l=r.onBeforeNodeAdded||Rt,c=r.onNodeAdded||Rt,m=r.onBeforeElUpdated||Rt,g=r.onElUpdated||Rt,v=r.onBeforeNodeDiscarded||
Rt,x=r.onNodeDiscarded||Rt,j=r.onBeforeElChildrenUpdated||Rt,F=r.skipFromChildren||Rt,ce=r.addChild||function(S,P){return S.
appendChild(P)},E=r.childrenOnly===!0,Y=Object.create(null),ue=[];function Pe(S){ue.push(S)}function ye(S,P){if(S.nodeType===
Ps)for(var V=S.firstChild;V;){var A=void 0;P&&(A=d(V))?Pe(A):(x(V),V.firstChild&&ye(V,P)),V=V.nextSibling}}function Re(S,P,V){
v(S)!==!1&&(P&&P.removeChild(S),x(S),ye(S,V))}function We(S){if(S.nodeType===Ps||S.nodeType===Rl)for(var P=S.firstChild;P;){
var V=d(P);V&&(Y[V]=P),We(P),P=P.nextSibling}}We(t);function tt(S){c(S);for(var P=S.firstChild;P;){var V=P.nextSibling,A=d(
P);if(A){var N=Y[A];N&&jn(P,N)?(P.parentNode.replaceChild(N,P),He(N,P)):tt(P)}else tt(P);P=V}}function he(S,P,V){for(;P;){
var A=P.nextSibling;(V=d(P))?Pe(V):Re(P,S,!0),P=A}}function He(S,P,V){var A=d(P);if(A&&delete Y[A],!V){var N=m(S,P);if(N===
!1||(N instanceof HTMLElement&&(S=N,We(S)),s(S,P),g(S),j(S,P)===!1))return}S.nodeName!=="TEXTAREA"?At(S,P):Pl.TEXTAREA(S,
P)}function At(S,P){var V=F(S,P),A=P.firstChild,N=S.firstChild,Yt,it,Xt,As,pt;e:for(;A;){for(As=A.nextSibling,Yt=d(A);!V&&
N;){if(Xt=N.nextSibling,A.isSameNode&&A.isSameNode(N)){A=As,N=Xt;continue e}it=d(N);var Es=N.nodeType,gt=void 0;if(Es===
A.nodeType&&(Es===Ps?(Yt?Yt!==it&&((pt=Y[Yt])?Xt===pt?gt=!1:(S.insertBefore(pt,N),it?Pe(it):Re(N,S,!0),N=pt,it=d(N)):gt=
!1):it&&(gt=!1),gt=gt!==!1&&jn(N,A),gt&&He(N,A)):(Es===Cl||Es==Dl)&&(gt=!0,N.nodeValue!==A.nodeValue&&(N.nodeValue=A.nodeValue))),
gt){A=As,N=Xt;continue e}it?Pe(it):Re(N,S,!0),N=Xt}if(Yt&&(pt=Y[Yt])&&jn(pt,A))V||ce(S,pt),He(pt,A);else{var uo=l(A);uo!==
!1&&(uo&&(A=uo),A.actualize&&(A=A.actualize(S.ownerDocument||le)),ce(S,A),tt(A))}A=As,N=Xt}he(S,N,it);var Sa=Pl[S.nodeName];
Sa&&Sa(S,P)}var z=t,ft=z.nodeType,Qt=i.nodeType;if(!E){if(ft===Ps)Qt===Ps?jn(t,i)||(x(t),z=jh(t,qh(i.nodeName,i.namespaceURI))):
z=i;else if(ft===Cl||ft===Dl){if(Qt===ft)return z.nodeValue!==i.nodeValue&&(z.nodeValue=i.nodeValue),z;z=i}}if(z===i)x(t);else{
if(i.isSameNode&&i.isSameNode(z))return;if(He(z,i,E),ue)for(var Ki=0,xc=ue.length;Ki<xc;Ki++){var co=Y[ue[Ki]];co&&Re(co,
co.parentNode,!1)}}return!E&&z!==t&&t.parentNode&&(z.actualize&&(z=z.actualize(t.ownerDocument||le)),t.parentNode.replaceChild(
z,t)),z}}var Nh=Fh(Ph),Al=Nh;function b(s,e={},...t){let i=document.createElement(s);for(let[r,n]of Object.entries(e))n!==!1&&n!==void 0&&i.setAttribute(
r,String(n));return i.append(...t.filter(r=>!!r)),i}var Ct=s=>Object.keys(s).filter(e=>s[e]).join(" "),p=(s,e)=>s.querySelector(
e),Dt=s=>document.importNode(p(document,"#"+s).content.firstElementChild,!0);function re(s,e){Al(s,b(s.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,i){return i.toggleAttribute(
"open",t.hasAttribute("open")),t.title&&t.textContent===i.textContent&&(i.title||=t.title),!t.isEqualNode(i)}})}function G(s,e){
s.textContent!==e&&(s.textContent=e)}function Se(s,e){s.addEventListener("click",t=>{let i=t.target.closest("button");i&&
e(i.dataset)})}async function Rs(s,e){let t=s.querySelectorAll("button");t.forEach(i=>i.disabled=!0);try{await e(),p(s,"\
.error").textContent=""}catch(i){p(s,".error").textContent=i.message}t.forEach(i=>i.disabled=!1)}function Un(s,e){s.onsubmit=
t=>{t.preventDefault(),Rs(s,()=>e(i=>String(new FormData(s).get(i)??"").trim()))}}function Fn(s,e){return e.dataset.colour=
String([...s].reduce((t,i)=>(t*31+i.codePointAt(0))%1009,0)%6),e}var Cs="service:chat",aa=Cs+"#bot",W=s=>s===aa?"Chat bot":D(s).replace(/^user:/,"");var Gi=class{constructor(e,t,i){this.account=e;this.id=t;this.filters=i}account;id;filters;windows=[];#e={around:0,count:0,
after:0,optimistic:!0};#t=new Set;#i=[];get isOpen(){return this.#i.length>0}get anchored(){return this.#e.around>0}get loading(){
return this.#t.size>0}get hasNewer(){return!!this.windows.at(-1)?.newer}open(e){if(this.isOpen&&e===this.#e.around)return;
let t=e?50/2:0;this.windows=this.filters.map(()=>{}),this.#s({around:e,count:50-t,after:t})}older(){this.#s({count:this.#e.
count+50})}newer(){this.#s({after:this.#e.after+50})}joinEnd(){!this.anchored||this.loading||this.hasNewer||this.#s({around:0,
count:Math.max(50,this.windows.at(-1).messages.length),after:0})}close(){this.#i.splice(0).forEach(e=>e()),this.windows=
[]}#s(e){let{device:t,changed:i}=this.account;Object.assign(this.#e,e),this.#t=new Set(this.filters),this.#i.forEach(r=>r()),
this.#i=this.filters.map((r,n)=>t.view(this.id,{...r,...this.#e},o=>{this.windows[n]=o,o.loading?this.#t.add(r):this.#t.
delete(r),i()})),i()}};var Nn=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]),El=[...Nn.keys(),..."\u{1F44E}\u{1F389}\u{1F64F}\u{1F44F}\u{1F525}\u{1F440}\u2705\u{1F4AF}\
\u{1F680}\u{1F914}\u{1F62E}\u{1F622}\u{1F621}\u{1F60D}\u{1F605}\u{1F60E}\u{1F91D}\u{1F4A1}\u{1F64C}\u{1F973}\u{1F355}"];
function Ll(s,e,t){let i=Ge(t);if(!Nn.has(i))return;let r=s.get(i)??new Set;t.attributes?.on==="true"?r.add(e):r.delete(
e),r.size>0?s.set(i,r):s.delete(i)}function Il({summary:s,oldReactions:e},t){let i=new Map([...e].map(([r,n])=>[r,{key:r,
count:n.size,own:n.has(t)}]));for(let{key:r,count:n,own:o}of s?.reactions??[]){let a=i.get(r)??{count:0,own:!1};i.set(r,
{key:r,count:n+a.count-Number(o&&a.own),own:o||a.own})}return[...i.values()]}async function da({device:s,openId:e,user:t},i,r){
let n=i.oldReactions.get(r)?.has(t);if(n){let o={target:String(i.seq),on:"false"};await s.send(e,{type:"reaction",payload:r,
attributes:o,silent:!0})}i.summary?.reactions.some(o=>o.key===r&&o.own)?await s.unreact(e,i.seq,r):n||await s.react(e,i.
seq,r)}async function ql({device:s,openId:e},t,i){let{read:r}=await s.call({read:{timeline:e,tags:[`react/${t.seq}/${i}`],
limit:20}});return[...new Set([...t.oldReactions.get(i)??[],...(r?.messages??[]).map(o=>W(o.sender))])].join(", ")+(r?.has_more?
" and others":"")}var Wn={recalled:!0,text:"Message removed",attributes:{},tags:[]},Bh={...Wn,text:"This message has disappeared"},la={...Wn,
text:"Message of a blocked user"},Wh=s=>!!B(s)||"revision"in s&&!!s.revision?.redacted&&!!s.silent,Bn=s=>s.type!=="react\
ion"&&s.type!=="about"&&!Wh(s),ca=({reason:s})=>s==="PARTICIPANTS_CHANGED"||s==="DIVERGED"||s==="INHERITED";function Hn(s){
return{id:s.message_id,seq:u(s),sender:W(s.sender),text:Ge(s),oldReactions:new Map,time:new Date(s.client_time??s.server_time??
Date.now()),attributes:s.attributes??{},edited:s.sender!==aa&&!!(s.revision??s.attributes?.edited),tags:se(s),root:L(s),
notice:s.sender===Cs,...s.revision?.redacted&&Wn,...s.revision?.expired&&Bh}}function ua(s,e){return{id:s.id,seq:0,sender:e,
text:Ge(s),oldReactions:new Map,time:new Date(s.clientTime||s.sinceMillis),attributes:s.attributes,pending:s,tags:se(s),
root:L(s),edited:s.kind==="edit",...s.kind==="recall"&&Wn}}function ht(s,e){let t=Number(s?.timeline.attributes?.["tidem\
ark.import.start"])||0,i=(s?.messages??[]).filter(d=>u(d)>=t),r=new Set(s?.timeline.direct?[]:s?.blocked),n=i.filter(Bn).
map(d=>{let l=Hn(d),c=s?.streamed?.[l.seq];return{...l,summary:s?.summaries?.[l.seq],...c!==void 0&&{text:c,streamed:!0},
...r.has(l.seq)&&la}}),o=new Map(n.map(d=>[d.seq,d])),a=(d,l)=>{let c=l.type==="reaction"&&o.get(Number(l.attributes?.target));
c&&Ll(c.oldReactions,d,l)};i.forEach(d=>a(W(d.sender),d));for(let d of s?.pending??[]){let l=d.kind==="append",c=o.get(d.
target||Number(d.attributes.target));(l?Bn(d):ca(d))?n.push(ua(d,e)):l&&!d.reason?a(e,d):c&&(c.pending=d)}return n}var ha=s=>new Intl.
DateTimeFormat(void 0,s).format,jl=s=>s.toDateString()===new Date().toDateString(),Hh=ha({dateStyle:"long"}),$h=ha({dateStyle:"\
medium"}),ma=ha({timeStyle:"short"}),fa=s=>jl(s)?"Today":Hh(s),Ul=s=>jl(s)?ma(s):$h(s);var Fl=32,$n=class{constructor(e,t){this.account=e;this.id=t}account;id;#e=new Map;get lines(){return[...this.#e.values()].
flatMap(({window:e})=>ht(e,this.account.user))}show(e){for(let t of e.slice(0,Fl)){let i=this.#e.get(t)??{};this.#e.delete(
t),this.#e.set(t,i),i.stop??=this.account.device.view(this.id,{around:t,count:1,optimistic:!0},r=>{i.window=r,this.account.
changed()})}this.#t(Fl)}close(){this.#t(0)}#t(e){for(let[t,{stop:i}]of this.#e){if(this.#e.size<=e)return;i?.(),this.#e.
delete(t)}}};var Gn=class{constructor(e,t,i){this.account=e;this.id=t;this.root=i;this.pager=new Gi(e,t,[{tag:me(i)}]),this.#e=e.device.
view(t,{last:i,count:1,optimistic:!0},r=>{this.rootWindow=r,e.changed()})}account;id;root;pager;rootWindow;#e;#t=0;get following(){
let{messages:e=[],summaries:t}=this.rootWindow??{};return u(e.at(-1))===this.root?!!t?.[this.root]?.following:void 0}get window(){
return this.pager.windows[0]}markRead(){let{device:e,principal:t}=this.account,i=u(this.window?.messages.findLast(r=>D(r.
sender)!==t));i<=Math.max(this.#t,this.window?.tagged?.read??0)||(this.#t=i,e.markTagRead(this.id,me(this.root),i))}close(){
this.#e(),this.pager.close()}};var Vn=class{constructor(e,t){this.account=e;this.timeline=t;this.#e=new Gi(e,t.id,[{},{withoutReplies:!0}]),this.quotes=
new $n(e,t.id)}account;timeline;quotes;replies;permissions;members=[];unreadFrom=0;unreadSeen=!1;removed=new Set;#e;#t=0;get pager(){
return this.replies?.pager??this.#e}get withReplies(){return this.#e.windows[0]}get window(){return this.#e.windows[1]}get reachesUnread(){
let{messages:[e]=[],older:t,loading:i=!0}=this.window??{};return this.unreadFrom>0&&(!!e&&u(e)<=this.unreadFrom||!t&&!i)}get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:t,role:i}=this.timeline,r=i&&(e??t)?this.id.
replace(/^conv\//,""):"";return W(this.partner)||e?.title||e?.name||r}get dormant(){let{attributes:e,announced:t,pinned:i}=this.
timeline;return t===0&&!i&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"&&!this.blocked}get moderates(){return this.timeline.role==="moderator"}get mayReact(){return this.writable||
!this.timeline.left&&!!this.permissions?.readers_react}get mayMentionAll(){return this.moderates||!this.permissions?.moderators_mention_all}get lifetime(){
let[e,t]=[this.timeline.timerSeconds??0,ne(this.timeline)/1e3];return Math.min(e,t)||e||t}get blocked(){return this.account.
blocks.includes(this.partner??"")}get hasOlder(){return this.replies?!!this.replies.window?.older:!!this.window?.older||
this.isGone(1)&&!!this.withReplies?.older}isGone(e){return e<this.timeline.floor||e<=(this.timeline.expired??0)}lacksText(e){
return this.isGone(e)||this.removed.has(e)}get others(){return this.partner?[W(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}has(e){return this.pager.windows.some(t=>t?.messages.some(i=>u(i)===e))}open(e){let{
unread:t}=this.timeline.mainLine??this.timeline;this.unreadFrom=t?this.timeline.read+1:0,this.unreadSeen=!1,this.#e.open(
e)}openThread(e,t=0){e!==(this.replies?.root??0)&&(this.replies?.close(),this.replies=e?new Gn(this.account,this.id,e):void 0,
this.replies?.pager.open(t),this.account.changed())}async readMembers(){let e=++this.#t,t={list_participants:{timeline:this.
id,page_size:1e3}},i=await this.account.device.call(t).catch(()=>{});!i?.list_participants||e!==this.#t||(this.permissions=
i.list_participants.conversation??{},this.members=(i.list_participants.participants??[]).map(({user:r,role:n})=>({principal:r,
name:W(r),moderator:n==="PARTICIPANT_ROLE_MODERATOR"})),this.account.changed())}close(){this.openThread(0),this.#e.close(),
this.quotes.close()}};var Nl=1024,Bl=s=>new Map(Object.entries(s).map(([e,t])=>[W(e),t])),zn=class{constructor(e,t){this.device=e;this.changed=
t}device;changed;online=new Map;typing=[];readers=new Map;#e=new Map;#t="";#i=[];#s=[];#r;show(e){e!==this.#t&&(this.#t=
e,this.#i.splice(0).forEach(t=>t()),this.typing=[],this.#e.clear(),this.readers.clear(),e&&(this.#i=[this.device.typing(
e,t=>{this.typing=t.map(W),this.changed()},console.warn),this.device.receipts(e,t=>{this.#e=Bl(t),this.changed()},console.
warn)]))}watch(e){let t=e.slice(0,Nl).sort();if(t.join(" ")===this.#s.join(" "))return;let i=this.#r,r=t.length+this.#s.
length<=Nl;r||i?.(),this.#s=t,this.#r=this.device.presence(t,n=>{this.online=Bl(n),this.changed()},console.warn),r&&i?.()}async nameReaders(e,t){
let i=this.#t,r={timeline:i,read_at_least:String(e),page_size:50},{list_cursors:n}=await this.device.call({list_cursors:r});
if(!n||i!==this.#t)return;let o=new Set((n.cursors??[]).map(a=>W(a.reader)));o.delete(t),this.readers.set(e,[...o].join(
", ")+(n.next_page_token?" and others":"")),this.changed()}get marked(){return[...this.#e.keys()]}addressed(e,t){return e.
filter(i=>(this.#e.get(i)?.from??0)<=t)}reached(e,t,i){return this.addressed(e,i).filter(r=>(this.#e.get(r)?.[t]??0)>=i)}};var Kn=class{constructor(e,t,i,r){this.principal=e;this.device=t;this.backend=i;this.changed=r;this.user=W(e),this.live=
new zn(t,r),t.status(n=>{let o=n.phase==="online"&&this.status?.phase!=="online";this.status=n,(o||this.current?.members.
length===0)&&this.current?.readMembers(),r()}),t.outbox(n=>{this.outbox=n,r()}),t.blocks(n=>{this.blocks=n,r()}),t.timelines(
n=>this.#d(n.filter(o=>o.id.startsWith("conv/")))),t.totals(({badge:n,mutedMentions:o=0})=>{this.badge=n+o,r()})}principal;device;backend;changed;user;live;status;outbox=[];blocks=[];badge=0;openId="";questions=new Set;#e=0;#t=new Map;#i=[];#s;#r;#n=new Set;get conversations(){
return[...this.#t.values()].filter(e=>e.title).sort((e,t)=>+e.dormant-+t.dormant)}get current(){let e=this.#t.get(this.openId);
return e?.title?e:void 0}open(e,t=0){let i=this.#t.get(this.openId);i?.id!==e&&i?.close(),this.openId=e,this.#e=t,(!i||i.
id!==e)&&this.#o(e),this.#d(this.#i)}async leave(e){this.#n.add(e);try{await this.backend.leave(e)}catch(t){throw this.#n.
delete(e),t}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}hide(e){this.open("");for(let t of this.
outbox)t.timeline===e&&t.reason&&this.device.discard(e,t.id);return this.device.hide(e)}toggleBlock(e){return this.blocks.
includes(e)?this.device.unblock(e):this.device.block(e)}watch(){let t=(this.current?.timeline.left?void 0:this.current)?.
members.map(r=>r.principal)??[],i=new Set([...t,...this.conversations.flatMap(r=>r.partner??[])]);i.delete(this.principal),
this.live.watch([...i])}take(e){e.kind==="history_changed"&&(this.current?.openThread(0),this.#t.forEach(t=>t.removed.clear())),
e.kind==="revised"&&e.new.revision?.redacted&&this.#t.get(e.timeline)?.removed.add(u(e.new)),e.kind==="arrived"&&this.questions.
delete(e.new.message_id)&&this.backend.ask(e.timeline,u(e.new)).catch(console.warn),!(e.kind!=="arrived"||e.timeline!==this.
openId)&&e.new.sender===Cs&&this.current?.readMembers()}#o(e){this.#r?.(),this.#s=void 0,this.#r=void 0,!(!e||this.#t.has(
e))&&(this.#r=this.device.window(e,0,1,({timeline:t})=>{t.hidden&&(this.#s=t,this.#d(this.#i))}))}#a(){let e=this.current;
this.live.show(e&&!e.timeline.left?e.id:""),!(!e||e.pager.isOpen)&&(e.open(this.#e),e.readMembers())}#d(e){this.#i=e,e.some(
i=>i.id===this.#s?.id)&&(this.#s=void 0);let t=this.#t;this.#t=new Map;for(let i of this.#s?[this.#s,...e]:e){if(i.left&&
this.#n.delete(i.id)){this.forget(i.id);continue}let r=t.get(i.id)??new Vn(this,i);r.timeline=i,this.#t.set(i.id,r),t.delete(
i.id)}t.forEach(i=>i.close()),this.#a(),this.changed()}};function mt(s,e){let t=document.body.appendChild(Dt(s)),i=p(t,"form");return Un(i,r=>e(r).then(()=>t.close())),p(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:i,run:r=>Rs(i,()=>r().then(()=>t.close()))}}function Wl(s){
let{form:e,run:t}=mt("picker",async()=>{});re(p(e,".emojis"),El.map(i=>b("button",{type:"button","data-emoji":i},i))),Se(
e,({emoji:i})=>i&&t(()=>s(i))),p(e,"button").focus()}var Hl=s=>s.split(/[\s,]+/).filter(Boolean);async function $l(s,e){
let{backend:t,conversations:i,blocks:r}=s,{form:n,run:o}=mt("create",async c=>{let m={title:c("title"),members:Hl(c("mem\
bers")),open:!!c("open"),hide_history:!!c("hide")},g=i.find(x=>x.timeline.attributes?.["tidemark.import.source"]&&!x.isGroup&&
x.writable&&x.title===m.members.join(" ")),v=!m.title&&!m.open&&!m.hide_history;e(v&&g?g.id:await t.create(m))});Se(n,({
join:c})=>c&&o(()=>t.join(c).then(e))),Se(n,({block:c})=>c&&o(()=>s.toggleBlock(c))),p(n,".blocks").hidden=r.length===0,
re(p(n,".blocks ul"),r.map(c=>b("li",{},b("span",{},W(c)),Vl(s,c))));let a=new Set(i.filter(c=>!c.timeline.left).map(c=>c.
id)),l=(await t.openGroups().catch(()=>[])).filter(({id:c})=>!a.has(c)).map(({id:c,title:m})=>b("li",{},b("span",{},m),b(
"button",{type:"button",class:"plain","data-join":c,"aria-label":"Join "+m},"Join")));re(p(n,".people"),l),p(n,".directo\
ry").hidden=l.length===0}async function Gl(s){let{account:e,id:t}=s,{form:i,run:r}=mt("members",o=>e.backend.add(t,Hl(o(
"members"))));p(i,".leave").onclick=()=>r(()=>e.leave(t)),Se(i,({remove:o})=>o&&r(()=>e.backend.remove(t,o))),Se(i,({block:o})=>o&&
r(()=>e.toggleBlock(o)));let n=()=>re(p(i,".people"),s.members.map(o=>Gh(s,o)));n(),await s.readMembers(),n()}function Gh({
account:s,moderates:e},{principal:t,name:i,moderator:r}){let n=i===s.user,o=n||!!s.live.online.get(i),a=[n&&"you",r&&"mo\
derator",o&&!n&&"online"].filter(Boolean).join(", "),d={type:"button",class:"plain danger","data-remove":i,"aria-label":"\
Remove "+i};return b("li",{class:Ct({online:o}),"data-key":i},b("span",{},i,a&&b("small",{}," "+a)),!n&&Vl(s,t),e&&!n&&b(
"button",d,"Remove"))}function Vl({blocks:s},e){let t=s.includes(e)?"Unblock":"Block",i=`${t} ${W(e)}`;return b("button",
{type:"button",class:"plain","data-block":e,"aria-label":i},t)}var Kl="chat.devices",zl=["laptop","phone","tablet"],Jl=()=>{},Ne=()=>JSON.parse(localStorage.getItem(Kl)??"[]");function Ql(s){
addEventListener("storage",Jl=s),s()}function pa(s){localStorage.setItem(Kl,JSON.stringify(s)),Jl()}var Yl=()=>`${zl[Ne().
length%zl.length]}-${crypto.randomUUID().slice(0,8)}`;function Vi(s){let e=Ne(),t=e.findIndex(i=>i.device===s.device);pa(
t<0?[...e,s]:e.with(t,s))}var Xl=s=>pa(Ne().filter(e=>e.device!==s)),Zl=(s,e)=>pa(Ne().map(t=>t.device===s?{...t,cut:e}:
t)),ga=s=>Ne().some(e=>e.device===s&&e.cut);var ba="service-worker.js",Vh=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>ba});async function ec(s){
await navigator.serviceWorker.register(Vh?.createScriptURL(ba)??ba);let{pushManager:e}=await navigator.serviceWorker.ready,
t={userVisibleOnly:!0,applicationServerKey:s};try{return await e.subscribe(t)}catch(i){if(i.name!=="InvalidStateError")throw i;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(t)}}var Jn=class{constructor(e,t){this.device=e;this.
backend=t}device;backend;#e="";get on(){return Ne().some(e=>e.device===this.device&&e.push)}async arePossible(){return"P\
ushManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await ec(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await ec(this.#e)),this.#t(!0)}async turnOff(){!Ne().some(t=>t.push&&t.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let t=Ne().find(i=>i.device===this.device);t&&Vi({...t,push:e})}};function tc(s){let e=()=>{let t=new URLSearchParams(
location.hash.slice(1)),[i,r]=[t.get("device"),t.get("conversation")];!i||!r||(history.replaceState(null,"",location.pathname+
location.search),s(i,r))};addEventListener("hashchange",e),e()}var ic=({id:s,seq:e})=>({reply_to:s,reply_seq_id:String(e)}),zh=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function Qn({
id:s,attributes:{reply_to:e,reply_seq_id:t}}){let i=t||zh.test(s)&&e||"";return e&&/^[1-9]\d{0,14}$/.test(i)?Number(i):0}
function sc(s,e){let{reply_to:t,reply_seq_id:i}=s.attributes,r=!i&&Qn(s);return e.find(n=>r?n.seq===r:n.id===t)}function Yn({
sender:s,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==s.toLowerCase()?`${s} (${e})`:s}function va({attributes:s}){
let e=t=>typeof t=="string"?t:"";try{return JSON.parse(s.attachments??"[]").map(({title:i,name:r,url:n,path:o})=>{let a=e(
i)||e(r)||e(o).split("/").at(-1)||"unnamed",d=[n,o].map(e).find(l=>/^https?:/.test(l));return d?`File: ${a} ${d}`:`File:\
 ${a}`})}catch{return[]}}var Xn=s=>s.text||(va(s)[0]??"");var Kh=200,Zn=class{constructor(e){this.account=e}account;#e="";#t;#i;#s;get answered(){return!!this.#t}ask(e,t){let i=JSON.
stringify([e,[...t].sort()]);if(i===this.#e)return;this.#i?.abort(),[this.#e,this.#t,this.#i]=[i,void 0,new AbortController];
let{signal:r}=this.#i;e&&setTimeout(async()=>{let n=await this.#r(e,t,r).catch(()=>{});!n||r.aborted||(this.#t=n,this.account.
changed())},Kh)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),sender:W(t.sender),time:new Date(
t.server_time),excerpt:(t.snippet??[]).map(({text:i,match:r})=>r?b("mark",{},i):i)}))}async#r(e,t,i){let{principal:r,user:n}=this.
account,o=r===n?t.map(d=>({timeline:d})):[{prefix:"conv/"}],a=[];for(let d of o){i.throwIfAborted();let{hits:l=[]}=await this.#n(
{query:e,...d,type:"text",page_size:50},i);a.push(...l)}return a}async#n(e,t){let{device:i,backend:r}=this.account;try{return await i.
search(e)}catch(a){if(a.reason!=="UNSUPPORTED"||(this.#s??=await Ol(),!this.#s))throw a}let n={"Content-Type":"applicati\
on/json",Authorization:"Bearer "+await r.token()},o=await fetch(this.#s+"/tidemark.v1.SearchService/Search",{method:"POS\
T",headers:n,body:JSON.stringify(e),signal:t});if(!o.ok)throw new Error(await o.text());return o.json()}};var ya={All:()=>!0,Groups:s=>s.isGroup,People:s=>!s.isGroup},wa=50,eo=class{constructor(e,t,i){this.root=e;this.account=
t;this.#e=p(e,".search"),this.#t=new Zn(t),this.#e.oninput=t.changed,Se(e,({folder:r,conversation:n,seq:o,thread:a})=>{n&&
i(n,Number(o??0),Number(a??0)),this.#i=r??this.#i,t.changed()})}root;account;#e;#t;#i="All";#s=0;focus(e){(this.root.querySelector(
`[data-conversation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;re(p(this.root,".folders"),Object.
keys(ya).map(d=>this.#r(d)));let t=this.#e.value.trim(),i=this.account.conversations.filter(ya[this.#i]);this.#t.ask(this.
account.status?.phase==="online"?t:"",i.map(d=>d.id));let r=t?await this.#a(i,t):i.map(d=>this.#n(d));if(e!==this.#s)return;
re(p(this.root,".list"),r.slice(0,t?wa:void 0));let n=this.#t.answered?"here and on the server":"on this device",o=`${r.
length} found ${n}${r.length>wa?`, ${wa} shown`:""}`,a=this.account.status?.listLoaded?"No conversations yet":"Loading t\
he conversations\u2026";G(p(this.root,".note"),t?o:r.length?"":a)}#r(e){let t={"data-folder":e,"aria-pressed":String(e===
this.#i)};return b("button",t,e,rc(this.account.conversations.filter(ya[e])))}#n(e){let{pendingNewest:t,newest:i,newestBlocked:r}=e.
timeline,n=t??i,o=!t&&r&&e.isGroup,a=n&&Bn(n)?{...Hn(n),...o&&la}:void 0,d=a?.sender===this.account.user?"You: ":e.isGroup?
`${a?.sender}: `:"",l=this.account.outbox.some(x=>x.timeline===e.id&&ca(x)),c=e.lifetime?"No messages":"No messages yet",
m=l?"Not sent: open to decide":a?d+Xn(a):c,g=e.timeline.left?"You are no longer a member":m,v=e.id===this.account.openId&&
"true";return b("li",{"data-key":e.id},b("button",{class:"row","data-conversation":e.id,"aria-current":v},...this.#o(e,a),
b("span",{class:"flags"},e.lifetime>0&&Dt("timed"),e.timeline.muted&&Dt("muted"),e.timeline.pinned&&Dt("pinned")),b("spa\
n",{class:"last"},b("span",{class:"preview"},g),!!e.timeline.unreadMentions&&b("span",{class:"at",role:"img","aria-label":"\
mentions you"},"@"),rc([e]))),...Jh(e))}#o(e,t){let i=!e.isGroup&&!!this.account.live.online.get(e.title),r=b("span",{class:Ct(
{avatar:!0,group:e.isGroup,online:i}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[Fn(e.title,r),b("stron\
g",{},e.title),i&&b("span",{class:"unseen"},"online"),t&&b("time",{},Ul(t.time))]}async#a(e,t){let i=new RegExp(t.replace(
/[\\^$.*+?()[\]{}|]/g,"\\$&"),"iu"),r=await Promise.all(e.map(async a=>{let d=(await this.account.device.messages(a.id)).
filter(m=>m.type==="text"||m.revision?.redacted).map(Hn),l=d.filter(m=>!m.recalled&&i.test(m.text)),c=new Set([...l,...d.
filter(m=>m.recalled)].map(m=>m.seq));return[...l.map(m=>({c:a,...m,excerpt:Qh(m.text,i)})),...this.#t.hits(a.id).filter(
m=>!c.has(m.seq)).map(m=>({c:a,...m}))]})),n=new Set(this.account.blocks.map(a=>W(a)));return r.flat().filter(({c:a,seq:d,
sender:l})=>!a.isGone(d)&&!(a.isGroup&&n.has(l))).sort((a,d)=>+d.time-+a.time).map(a=>b("li",{"data-key":`${a.c.id} ${a.
seq}`},b("button",{class:"row found","data-conversation":a.c.id,"data-seq":a.seq},...this.#o(a.c,a),b("span",{class:"pre\
view"},`${a.sender}: `,...a.excerpt))))}};function Jh({id:s,timeline:e}){return(e.unreadThreads??[]).slice(0,3).map(({root:t,
unread:i,unreadMentions:r})=>b("button",{class:"thread-row","data-conversation":s,"data-thread":t},`${i} new in a thread${r?
" that mentions you":""}`))}function rc(s){let{badge:e,badgeDialogs:t,unreadDialogs:i}=Wt(s.map(n=>n.timeline)),r=e?" un\
read":t?"marked as unread":"unread, muted";return i>0&&b("span",{class:Ct({badge:!0,dot:!e,quiet:!t})},e>0&&String(e),b(
"span",{class:"unseen"},r))}function Qh(s,e){let{index:i,0:r}=e.exec(s),n=i+r.length;return[i>30&&"\u2026",s.slice(Math.
max(0,i-30),i),b("mark",{},r),s.slice(n,n+30),s.length>n+30&&"\u2026"]}var ka=/(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu,nc=s=>s.replace(/(?<![.-])[.-]+$/,"");function oc(s,e){let t=nc(s);
return[s,t].find(i=>e.includes(i))??e.find(i=>i.toLowerCase()===t.toLowerCase())}function xa(s,{members:e,account:t}){let i=t.
principal.slice(0,-t.user.length),r=["all",...e.map(n=>n.name)];return[...s.matchAll(ka)].flatMap(([,n=""])=>{let o=oc(n,
r)??(e.length===0&&nc(n));return o?o==="all"?yt:Yi(e.find(a=>a.name===o)?.principal??i+o):[]})}function ac(s){let e=[...s.
matchAll(ka)].at(-1);return e&&e.index+e[0].length===s.length?e[1]:void 0}var dc=({tags:s},e)=>s.includes(yt)||s.includes(
Yi(e));function lc(s,{tags:e}){if(typeof s!="string"||e.length===0)return[s];let t=e.filter(i=>i.startsWith("@")).map(i=>W(
i.slice(1)));return s.split(ka).flatMap((i,r)=>{if(r%2===0)return[i];let n=oc(i,t)?.length;return n?[b("span",{class:"me\
ntion"},"@"+i.slice(0,n)),i.slice(n)]:["@"+i]})}var Yh=6,to=class{constructor(e,t,i){this.list=e;this.input=t;this.account=i;e.id="offers-"+crypto.randomUUID(),t.setAttribute(
"aria-controls",e.id),t.addEventListener("input",()=>{this.#t=0,this.#i=!1});for(let r of["input","keyup","click","blur"])
t.addEventListener(r,()=>this.render());e.onmousedown=r=>r.preventDefault(),e.onclick=({target:r})=>this.#n(r.closest("l\
i")?.dataset.key)}list;input;account;#e=[];#t=0;#i=!1;get#s(){return ac(this.input.value.slice(0,this.input.selectionStart))}take({
key:e,shiftKey:t,isComposing:i}){let r=this.#e[this.#t];if(!r||t||i)return!1;let n={ArrowUp:this.#e.length-1,ArrowDown:1}[e];
if(n!==void 0)this.#t=(this.#t+n)%this.#e.length;else if(e==="Escape")this.#i=!0;else if(e==="Tab"||e==="Enter"&&r!==this.#s)
this.#n(r);else return!1;return this.render(),!0}render(){let{list:e,input:t}=this;this.#e=this.#r().slice(0,Yh),this.#t>=
this.#e.length&&(this.#t=0),e.hidden=this.#e.length===0,re(e,this.#e.map((i,r)=>b("li",{id:`${e.id}-${r}`,role:"option",
"data-key":i,"aria-selected":String(r===this.#t)},"@"+i,i==="all"&&b("small",{}," everybody here")))),e.hidden?t.removeAttribute(
"aria-activedescendant"):t.setAttribute("aria-activedescendant",`${e.id}-${this.#t}`)}#r(){let e=this.account.current,t=this.#s?.
toLowerCase();if(!e||t===void 0||this.#i||document.activeElement!==this.input)return[];let i=new Set(e.isGroup&&e.mayMentionAll?
[...e.others,"all"]:e.others),r=n=>+(n.length===t.length);return[...i].filter(n=>n.toLowerCase().startsWith(t)).sort((n,o)=>r(
o)-r(n))}#n(e){let t=this.#s;if(!e||t===void 0)return;let i=this.input.selectionStart;this.input.setRangeText(e+" ",i-t.
length,i,"end"),this.input.dispatchEvent(new Event("input"))}};var Xh=16,io=class{constructor(e,t,i){this.account=t;this.onSend=i;let r=p(e,".composer");this.#e=p(r,"textarea"),this.#t=
p(e,".context"),this.#i=p(e,".refusal"),this.#s=new to(p(r,".offers"),this.#e,t),p(this.#t,"button").onclick=()=>this.#d(),
r.onsubmit=n=>{n.preventDefault(),this.#l()},this.#e.oninput=()=>{this.#r.set(this.#n,{about:this.#o.about,text:this.#e.
value}),G(this.#i,""),t.device.setTyping(t.openId,!!this.#e.value).catch(()=>{})},this.#e.onkeydown=n=>{if(this.#s.take(
n))return n.preventDefault();n.key==="Escape"&&this.#d(),!(n.key!=="Enter"||n.shiftKey||n.isComposing)&&(n.preventDefault(),
r.requestSubmit())}}account;onSend;#e;#t;#i;#s;#r=new Map;get#n(){return`${this.account.current?.replies?.root??0} ${this.
account.openId}`}get#o(){let e=this.#r.get(this.#n)??{text:""},{about:t,text:i}=e;return t&&this.account.current?.lacksText(
t.line.seq)?{text:t.edit?"":i}:e}reply(e){this.#a({text:this.#o.about?.edit?"":this.#o.text,about:{line:e,edit:!1}})}edit(e){
this.#a({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:t,refusal:i=""}=this.#o;
this.#e.value!==e&&(this.#e.value=e),this.#e.placeholder=this.account.current?.replies?"Reply in the thread":"Write a me\
ssage",this.#s.render(),G(this.#i,i),this.#t.hidden=!t,p(this.#t,"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.
line.sender}: ${t.line.text}`:""}#a(e){this.#r.set(this.#n,e),this.render(),this.focus()}#d(){this.#a({text:this.#o.about?.
edit?"":this.#o.text})}async#l(){let{device:e,openId:t,current:i}=this.account,r=this.#n,n=this.#o,{about:o}=n,a=n.text.
trim();if(!a||!i)return;let d=o?.edit?o.line:void 0,l=Zh(a,i,d);if(l.length>Xh)return this.#a({...n,refusal:"That is too\
 many mentions for one message."});if(l.includes(yt)&&!i.mayMentionAll&&!d?.tags.includes(yt))return this.#a({...n,refusal:"\
Only moderators can mention @all here."});let m={...d?{merge:!0}:{type:"text",attributes:o&&ic(o.line)},payload:a,tags:l};
this.#a({text:""}),d||this.onSend();try{let g=await(d?e.edit(t,d.seq,m):e.send(t,m));!d&&a.startsWith("/bot ")&&this.account.
questions.add(g)}catch(g){this.#r.set(r,{...n,refusal:g.message}),this.render()}}};function Zh(s,e,t){let i=xa(t?.text??
"",e),r=t?.tags.filter(n=>!i.includes(n))??(e.replies?[me(e.replies.root)]:[]);return[...new Set([...r,...xa(s,e)])]}var em=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function Ta(s){return s.split(em).flatMap((e,t)=>{if(t%2===0)return[e];let i=tm(
e),r=URL.canParse(i)?new URL(i):void 0;return!r||r.username||r.password?[e]:[b("a",{href:r.href,target:"_blank",rel:"noo\
pener noreferrer"},i),e.slice(i.length)]})}function tm(s){let e=s.split(")").length-s.split("(").length,t=s.length;for(;"\
.,;:!?'".includes(s[t-1])||s[t-1]===")"&&e-- >0;)t--;return s.slice(0,t)}function uc(s){let{user:e}=s.account,t=ht(s.window,e);if(s.replies){let{root:r,rootWindow:n,window:o}=s.replies,a=[...t,
...ht(n,e)].find(d=>d.seq===r);return[...a?[a]:[],...ht(o,e),...cc(s)]}let i=r=>r.seq||Number.MAX_SAFE_INTEGER;return[...t,
...im(s,t),...cc(s)].sort((r,n)=>i(r)-i(n))}function Ds(s,e){if(!(s.replies||!s.reachesUnread))return e.find(({seq:t,notice:i,
sender:r})=>t>=s.unreadFrom&&!i&&r!==s.account.user)}function im({window:s,withReplies:e,account:t},i){let r=ht(s&&e,t.user).
filter(l=>l.root),n=new Set(i.map(l=>l.seq)),o=new Set(i.filter(l=>!l.notice).map(l=>l.seq)),a=new Map(r.filter(l=>l.seq).
map(l=>[l.root,l])),d=l=>a.get(l.root)===l&&!o.has(l.root);return r.filter(l=>!l.seq||(l.pending?.reason||d(l))&&!n.has(
l.seq))}function cc({id:s,account:e}){return e.outbox.flatMap(t=>{let i=t.timeline===s&&t.reason&&B(t);return i?{...ua(t,
e.user),text:`${i.removed?"Take back":"React"} ${i.key}`}:[]})}var sm={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"},rm={PARTICIPANTS_CHANGED:"The server was restored, and the members may have changed. Send this\
 to those who are here now?",INHERITED:"This device was restored from a backup, in which this was not yet sent. Send it \
now?"};function hc(s,e,t){let i=c=>c.sender===s.account.user,r=s.replies?.root,n=Math.max(s.replies?.window?.tagged?.count??
0,e.filter(c=>c.root).length),o=[...e,...ht(r?s.window:s.withReplies,s.account.user),...s.quotes.lines],a=Ds(s,e),d=e.flatMap(
(c,m)=>{let[g,v]=[e[m-1],e[m+1]],x=fa(c.time),j=!g||fa(g.time)!==x,F=j&&b("li",{class:"day"},x);if(c.notice)return[F,b("\
li",{class:"notice","data-key":c.id},c.text)];let ce=j||g.seq===r||Yn(g)!==Yn(c),{pending:E,recalled:Y}=c,ue=i(c),Pe=!v||
!i(v)||!v.seq,ye=E?.state==="queued"||E?.state==="unknown",Re=!ue&&dc(c,s.account.principal),We=Ct({message:!0,own:ue,mentioned:Re,
first:ce,recalled:Y,waiting:ye,failed:E?.reason}),tt=b("strong",{class:Ct({sender:!0,unseen:ue||!ce||!s.isGroup})},Yn(c)),
{reply_to:he,topic:He,forwarded_from:At}=c.attributes,z=he?sc(c,o):void 0,ft=!!he&&!(r&&z?.seq===r);return[F,c===a&&b("l\
i",{class:"unread-from"},"New messages"),b("li",{class:We,"data-key":c.id,"data-seq":c.seq,tabindex:-1},b("div",{class:"\
bubble"},Fn(c.sender,tt),He?_a(`Topic: ${He}`):ft&&om(z,c.id===t),!!At&&_a(`Forwarded from ${At}`),...va(c).map(_a),b("s\
pan",{class:"text"},...Ta(c.text).flatMap(Qt=>lc(Qt,c))),b("time",{},!Y&&(c.streamed?"still writing \xB7 ":c.edited&&"ed\
ited \xB7 "),ma(c.time)),c.seq>0&&!Y&&s.mayReact&&am(s,c,c.id===t)),!Y&&dm(s,c,c.id===t),!r&&nm(s,c,c.id===t),E?lm(E):ue&&
Pe&&!c.root&&!r&&!s.timeline.left&&cm(s,c.seq)),c.seq===r&&b("li",{class:"divider"},mc(n))]});return[!!r&&s.isGone(r)&&b(
"li",{class:"divider"},"The first message is not available"),...d]}var mc=s=>s===1?"1 reply":`${s||"No"} replies`;function nm(s,{
id:e,root:t,summary:i},r){let n=i?.replies?.count??0,o=s.timeline.collapsedThreads&&!i?.following?0:i?.replies?.unread??
0,a={class:"replies","data-do":"Thread","data-id":e,tabindex:!r&&-1};return t?b("button",a,"In a thread"):n>0&&b("button",
a,mc(n),o>0&&b("span",{class:"badge"},` ${o} new`))}var _a=s=>b("span",{class:"detail"},...Ta(s));function om(s,e){let t=s&&
{"data-quoted":s.seq,tabindex:!e&&-1};return b(t?"button":"span",{class:"quote",...t},b("span",{class:"unseen"},"In repl\
y to "),s?`${s.sender}: ${Xn(s)}`:"an earlier message")}function am(s,e,t){let i=e.sender===s.account.user,r={"data-id":e.
id,tabindex:!t&&-1},n=c=>b("button",{...r,"data-do":c},c),o=[...Nn].map(([c,m])=>b("button",{...r,class:"emoji","data-do":"\
React","data-emoji":c,"aria-label":m},c)),a=b("button",{...r,class:"emoji","data-do":"Pick","aria-label":"More reactions"},
"+"),d=!s.replies&&!e.root,l=[n("Reply"),d&&n("Thread"),i&&n("Edit"),i?n("Recall"):s.moderates&&n("Remove")];return b("d\
iv",{class:"actions"},...s.writable?l:[],...o,a)}function dm(s,e,t){let i=Il(e,s.account.user);return i.length>0&&b("div",
{class:"reactions"},...i.map(({key:r,count:n,own:o})=>b("button",{"data-do":"React","data-id":e.id,"data-emoji":r,"aria-\
pressed":String(o),tabindex:!t&&-1,disabled:!s.mayReact&&""},b("bdi",{},r),` ${n}`)))}function lm({id:s,state:e,reason:t,
detail:i}){let r=(a,d=a)=>!!t&&b("button",{"data-do":a,"data-id":s},d),n=rm[t];if(n)return b("p",{class:"state"},n,r("Re\
try","Send"),r("Discard"));if(t==="DIVERGED")return b("p",{class:"state"},"Not applied: the server has lost the message",
r("Discard"));let o=t==="REFUSED"&&i?`: ${i}`:t&&` (${t})`;return b("p",{class:"state"},sm[e],o,r("Retry"),r("Discard"))}
function cm(s,e){let t=s.window?.readBy,i=t?s.account.live.marked.filter(a=>a!==s.account.user):s.others,r=s.account.live.
reached(i,"read",e),n=s.account.live.reached(i,"delivered",e);if(!s.isGroup||!r.length||t&&!t[e])return b("p",{class:"st\
ate"},r.length?"Read":n.length?"Delivered":"Sent");if(t)return b("details",{class:"receipt"},b("summary",{"data-readers":e},
`Read by ${t[e]}`),s.account.live.readers.get(e)??"\u2026");let o=b("summary",{},`Read by ${r.length} of ${s.account.live.
addressed(s.others,e).length}`);return b("details",{class:"receipt"},o,r.join(", "))}function fc(s,e,t){let{device:i}=s.account,r=s.window?.timeline;if(!r||r.left||document.hidden||(e&&s.replies?.markRead(),
s.replies&&r.collapsedThreads))return;let{id:n,read:o,complete:a}=r,{unreadMentions:d,nextMention:l=0}=r.mainLine??r,c=0;
e&&(c=s.replies?um(s,o):a),d&&(c=t(l)?l:Math.min(c,l-1));let m=r.stale&&s.account.status?.phase==="online";c>o&&!m&&i.markMainRead(
n,c)}function um({withReplies:s,replies:e,account:t},i){let r=s?.messages[0];if(!r||s.loading||s.older&&u(r)>i+1)return 0;
let n=s.messages.find(o=>u(o)>i&&!o.silent&&D(o.sender)!==t.principal&&L(o)!==e?.root);return n?u(n)-1:s.newer?u(s.messages.
at(-1)):s.timeline.complete}var so=class{constructor(e){this.element=e}element;#e=0;#t=!1;get atEnd(){return this.element.scrollTop>-40}get scrolled(){
return this.#t||this.element.scrollTop!==this.#e}get nearTop(){let{scrollHeight:e,scrollTop:t,clientHeight:i}=this.element;
return e+t-i<200}get nearBottom(){return this.element.scrollTop>-200}itemOf(e){return this.element.querySelector(`[data-\
seq="${e}"]`)}shows(e){let t=e?.getBoundingClientRect(),{top:i,bottom:r}=this.element.getBoundingClientRect();return!!t&&
t.bottom>i+24&&t.top<r-24}rest(){this.#e=this.element.scrollTop,this.#t=!1}toEnd(){this.element.scrollTop=0,this.rest()}centre(e){
let[t,i]=[e.getBoundingClientRect(),this.element.getBoundingClientRect()];this.element.scrollTop+=t.top-i.top-Math.max(0,
i.height-t.height)/2,this.rest()}change(e,t){this.#t=this.scrolled;let r=(e&&this.atEnd?[]:[...this.element.querySelectorAll(
".message")]).findLast(a=>this.shows(a)),n=r?.getBoundingClientRect().top??0;t();let o=r?.isConnected?r.getBoundingClientRect().
top-n:0;o&&(this.element.scrollTop+=o),this.#e=this.element.scrollTop}};var ro=class{constructor(e,t,i){this.root=e;this.account=t;this.focusEnd=i;let r=new so(p(e,".scroll"));this.#e=r,p(e,".\
older").onclick=()=>t.current?.pager.older(),p(e,".newer").onclick=()=>t.current?.pager.newer(),p(e,".to-newest").onclick=
()=>this.jump(0),p(e,".to-unread").onclick=()=>this.jump(t.current.unreadFrom,!0),r.element.onscroll=()=>{t.current&&!this.#r&&
this.#d(t.current),(r.nearTop||r.nearBottom)&&t.changed()}}root;account;focusEnd;#e;#t=[];#i=!1;#s;#r=!1;jump(e,t=!1){this.#s=
{seq:e,unread:t},this.#n(e)}follow(){this.#s=void 0,this.#n(0)}render(e,t,i){let{root:r}=this,{pager:n}=e;this.#t=t,this.#i=
!!n.windows.at(-1)&&!n.hasNewer,this.#r=!1,this.#e.change(!n.anchored,()=>{p(r,".older").hidden=!e.hasOlder,p(r,".newer").
hidden=!n.hasNewer||t.length===0;let o=this.account.status?.phase==="online"?"Loading\u2026":"These messages are not on \
this device";G(p(r,".loading"),n.loading&&n.windows[0]&&t.length===0?o:""),i()}),this.#s&&this.#o(e,this.#s),!this.#r&&(this.#d(
e),n.loading||this.#a(e))}#n(e){let t=this.account.current;t?.has(e)||t?.pager.open(e),e||this.#e.toEnd(),this.#r=!0,this.
account.changed()}#o(e,t){if(t.seq||this.focusEnd(),!t.seq||t.reached&&this.#e.scrolled){this.#s=void 0;return}let i=e.withReplies?.
messages.find(o=>u(o)===t.seq);if(i&&L(i)&&!e.replies&&!t.unread)return this.account.device.markTagRead(e.id,me(L(i)),t.
seq),this.#r=!0,e.openThread(L(i),t.seq);let r=t.unread?Ds(e,this.#t):this.#t.find(({seq:o})=>o===t.seq);e.pager.loading||
(r??=this.#t.find(({seq:o,notice:a})=>o>t.seq&&!a),this.#s=void 0);let n=r&&this.#e.itemOf(r.seq);n&&(t.reached||n.focus(
{preventScroll:!0}),t.reached=!0,this.#e.centre(n))}#a({pager:e,hasOlder:t}){let{scrolled:i,nearTop:r,nearBottom:n,atEnd:o}=this.#e;
this.#e.rest(),i&&r&&t?e.older():i&&n&&e.hasNewer?e.newer():o&&e.joinEnd()}#d(e){let t=this.#e,i=o=>t.shows(t.itemOf(o));
fc(e,t.atEnd&&this.#i,i),p(this.root,".to-newest").hidden=t.nearBottom&&!e.pager.hasNewer;let r=Ds(e,this.#t);e.unreadSeen||=
r?i(r.seq):!e.replies&&e.reachesUnread&&this.#i,p(this.root,".to-unread").hidden=!e.unreadFrom||e.unreadSeen||!!e.replies||
e.pager.loading;let n=this.#t.filter(o=>Qn(o)&&i(o.seq)).map(Qn);e.quotes.show(n.filter(o=>!e.has(o)&&!e.isGone(o)))}};var zi={week:604800,day:86400,hour:3600,minute:60,second:1},hm=[0,30,5*zi.minute,zi.hour,zi.day,zi.week,4*zi.week];function Ma(s){
let[e,t]=Object.entries(zi).find(([,i])=>s%i===0);return`${s/t} ${e}${s===t?"":"s"}`}function pc({account:s,id:e,timeline:{
timerSeconds:t=0}}){let{form:i}=mt("disappearing",n=>s.backend.setTimer(e,Number(n("seconds")))),r=[...new Set([...hm,t])].
sort((n,o)=>n-o);re(p(i,".timers"),r.map(n=>b("label",{class:"choice"},b("input",{type:"radio",name:"seconds",value:n,checked:n===
t&&""}),n?Ma(n):"Off"))),p(i,":checked").focus()}async function gc(s){if(await s.readMembers(),!s.permissions)throw new Error(
"The permissions are unknown while the device is offline.");let{form:e}=mt("permissions",t=>s.account.backend.setPermissions(
s.id,{readers_react:!!t("react"),moderators_mention_all:!!t("all")}));p(e,"[name=react]").checked=!!s.permissions.readers_react,
p(e,"[name=all]").checked=!!s.permissions.moderators_mention_all}var bc=36e5;function vc(s){let{account:e,id:t,timeline:i,partner:r}=s,{device:n}=e,o={[i.pinned?"Unpin":"Pin to the top"]:()=>n.
pin(t,!i.pinned),"Notify me of\u2026":async()=>mm(s),"Mute for an hour":()=>n.muteUntil(t,Date.now()+bc),"Mute for a day":()=>n.
muteUntil(t,Date.now()+24*bc),"Mark as unread":()=>(e.open(""),n.setMarkedUnread(t,!0)),"Clear and hide until the next m\
essage":()=>e.hide(t)};i.unread>0&&(o["Mark all as read"]=()=>n.markRead(t,i.complete)),(s.isGroup?s.moderates:s.writable)&&
(o["Disappearing messages\u2026"]=async()=>pc(s),ne(i)&&(o["Stop deleting all older messages"]=()=>e.backend.endRetention(
t))),r&&(o[`${s.blocked?"Unblock":"Block"} ${s.title}`]=()=>e.toggleBlock(r)),s.moderates&&(o["Permissions\u2026"]=()=>gc(
s));let{form:a,run:d}=mt("options",l=>e.backend.rename(t,l("title")));p(a,"h2").textContent=s.title,p(a,".rename").hidden=
!s.moderates,p(a,"input").value=s.title,re(p(a,".choices"),Object.keys(o).map(l=>b("button",{type:"button",class:"plain",
"data-action":l},l))),Se(a,({action:l})=>l&&d(o[l]))}function mm({account:s,id:e,timeline:t}){let{form:i}=mt("levels",n=>s.
device.setNotificationLevel(e,n("level"))),r=t.notificationLevel??(t.muted?"mentions":"everything");p(i,`[value=${r}]`).
checked=!0,p(i,":checked").focus()}var no=class{constructor(e,t,i){this.root=e;let{device:r}=t,n=()=>t.current.replies.root;p(e,".in-thread .icon").onclick=
()=>i(0),p(e,".follow").onclick=()=>r.followThread(t.openId,n()),p(e,".unfollow").onclick=()=>r.leaveThread(t.openId,n()),
p(e,".unread-threads").onclick=()=>i(t.current?.timeline.unreadThreads?.[0]?.root??0)}root;render({replies:e,timeline:t}){
let{root:i}=this,r=t.collapsedThreads&&!t.left;p(i,".in-thread").hidden=!e,p(i,".follow").hidden=!r||e?.following===!0,p(
i,".unfollow").hidden=!r||e?.following===!1;let n=t.unreadThreads?.length??0;p(i,".unread-threads").hidden=!!e||n===0,G(
p(i,".unread-threads"),`New replies in ${n===1?"a thread":`${n} threads`}`)}};var oo=class{constructor(e,t){this.root=e;this.account=t;this.#e=new io(e,t,()=>this.#i.follow()),this.#i=new ro(e,t,()=>this.#a()),
this.#s=p(e,".scroll"),this.#r=p(e,".messages"),p(e,".mute").onclick=()=>t.device.mute(t.openId,!t.current?.timeline.muted),
p(e,".options").onclick=()=>vc(t.current),p(e,".forget").onclick=()=>t.forget(t.openId),p(e,".delete").onclick=()=>t.hide(
t.openId),p(e,".blocked button").onclick=()=>t.toggleBlock(t.current.partner),this.#t=new no(e,t,i=>this.#l(i)),p(e,".ju\
mp").onclick=()=>this.#u(),this.#r.onpointerover=({target:i})=>this.#m(i.closest(".reactions button")),Se(this.#r,i=>i.quoted?
this.#d(Number(i.quoted)):this.#f(i.do,i.id,i.emoji)),this.#r.addEventListener("click",({target:i})=>{let r=Number(i.dataset.
readers);r&&t.live.nameReaders(r,t.user).catch(()=>{})}),this.#s.onkeydown=i=>this.#c(i),this.#s.addEventListener("focus\
in",t.changed),this.#s.addEventListener("focusout",t.changed)}root;account;#e;#t;#i;#s;#r;#n=[];open(e,t,i=0){this.account.
open(e,t);let r=this.account.current;r?.timeline.markedUnread&&this.account.device.setMarkedUnread(e,!1),r?.openThread(i),
this.#i.jump(t),this.#e.render()}render(e){let{account:t,root:i}=this;G(p(i,"h3"),e.title);let r=!e.writable&&!e.timeline.
left&&!e.blocked&&"read-only";G(p(i,".presence"),[r,pm(e),fm(e)].filter(Boolean).join(" \xB7 ")),p(i,".mute").ariaPressed=
String(!!e.timeline.muted);let n=!!e.timeline.left;p(i,".members").hidden=!e.isGroup||n,p(i,".mute").hidden=n,p(i,".opti\
ons").hidden=n,p(i,".composer").hidden=!e.writable,p(i,".gone").hidden=!n,G(p(i,".gone p"),n?"You were removed from this\
 group, or left it on another device.":""),p(i,".blocked").hidden=!e.blocked||n,this.#t.render(e),p(i,".lifetime").hidden=
!e.lifetime,G(p(i,".lifetime span"),e.lifetime?`Messages disappear after ${Ma(e.lifetime)}`:""),p(i,".jump").hidden=!e.timeline.
unreadMentions||n,G(p(i,".jump .badge"),String(e.timeline.unreadMentions??""));let{typing:o}=t.live,a=o.length?`${o.join(
", ")} ${o.length>1?"are":"is"} typing\u2026`:"";G(p(i,".typing"),a),this.#n=uc(e),this.#e.render();let d=hc(e,this.#n,this.#o()?.
dataset.key);this.#i.render(e,this.#n,()=>re(this.#r,d))}#o(){return this.#r.querySelector(".message:focus-within")}#a(){
(matchMedia("(pointer: coarse)").matches?this.#s:this.#e).focus()}#d(e){this.account.current?.has(e)?this.#i.jump(e):this.
open(this.account.openId,e)}#l(e){let t=this.account.current,i=t.window?.messages.find(r=>u(r)===t.replies?.root);t.openThread(
e),this.#i.jump(u(i)),this.render(t)}#u(){let{id:e,nextMention:t,mainLine:i}=this.account.current.timeline;t&&(this.open(
e,t),(!i||i.nextMention===t)&&this.account.device.markMainRead(e,t))}async#m(e){let t=this.#n.find(({id:i})=>i===e?.dataset.
id);!e||!t||e.title||(e.title=await ql(this.account,t,e.dataset.emoji).catch(()=>""))}#c(e){let t={ArrowUp:-1,ArrowDown:1}[e.
key];if(!t)return;e.preventDefault();let i=[...this.#r.querySelectorAll(".message")],r=this.#o();(r?i[i.indexOf(r)+t]:i.
at(-1))?.focus()}#f(e,t,i){let{device:r,openId:n}=this.account,o=this.#n.find(a=>a.id===t);switch(this.#e.focus(),e){case"\
Reply":return o.root&&!this.account.current?.replies&&this.#l(o.root),this.#e.reply(o);case"Thread":return this.#l(o.root||
o.seq);case"Edit":return this.#e.edit(o);case"Recall":case"Remove":return r.recall(n,o.seq);case"React":return da(this.account,
o,i);case"Pick":return Wl(a=>da(this.account,o,a));case"Retry":return r.retry(n,t);case"Discard":return r.discard(n,t)}}};
function fm({timeline:{muted:s,mutedUntilMillis:e}}){return!s||!e?"":"muted until "+new Date(e).toLocaleString([],{weekday:"\
short",hour:"numeric",minute:"2-digit"})}function pm({account:s,others:e,members:t,isGroup:i,timeline:r}){if(r.left||i&&
t.length===0)return"";let n=e.some(d=>s.live.online.has(d)),o=e.filter(d=>s.live.online.get(d)).length,a=t.length===1?"1\
 member":`${t.length} members`;return i?n?`${a}, ${o+1} online`:a:n?o?"online":"offline":""}var gm={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},ao=class{constructor(e,t,i){
this.seat=e;this.showBadge=i;let r=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#r("h2").textContent=
r;let n=this.#r(".network");n.onchange=()=>Zl(e.device,!n.checked),this.#r(".sign-out").onclick=()=>this.#l(),this.#n(na(
t)).catch(o=>G(this.#r(".trouble"),o.message))}seat;showBadge;element=Dt("device");#e;#t;#i=!1;#s=0;followSwitch(){this.#r(
".notify").ariaPressed=String(!!this.#t?.on);let e=ga(this.seat.device);this.#r(".network").checked=!e,!(!this.#e||e===this.#i)&&
(this.#i=e,G(this.#r(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#s||=requestAnimationFrame(()=>{this.#s=0,this.#d()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#r(e){return p(this.element,e)}async#n(e){let{user:t,device:i}=this.seat;this.
seat.credentials||(this.seat.credentials=await In(t,i),Vi(this.seat));let{principal:r,session:n}=this.seat.credentials,o=new Ln(
n);this.#i=ga(i);let a=await ia({user:r,device:i,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:e,offline:this.#i,
onEvent:m=>this.#a(m)}),d=new Kn(r,a,o,this.changed),l=new oo(this.#r(".thread"),d),c=new eo(this.#r(".side"),d,(...m)=>l.
open(...m));this.#e={account:d,sidebar:c,thread:l},this.#r(".new").onclick=()=>$l(d,m=>l.open(m,0)),this.#r(".members").
onclick=()=>Gl(d.current),this.#r(".back").onclick=()=>{let m=d.openId;d.open(""),this.#d(),c.focus(m)},d.open(sessionStorage.
getItem(i)??""),this.#o(new Jn(i,o)),this.followSwitch()}async#o(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;
let[t,i]=[this.#r(".notify"),this.#r(".trouble")],r=n=>G(i,n.message);t.hidden=!1,t.onclick=()=>{G(i,""),(e.on?e.turnOff():
e.turnOn()).catch(r)},await e.renew().catch(r)}#a(e){let t=this.#e?.account;if(t?.take(e),e.kind==="history_changed"&&G(
this.#r(".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind==="refused"&&["\
OUTDATED","INHERITED"].includes(e.reason)){let o=t?.conversations.find(a=>a.id===e.timeline)?.title??"your settings";G(this.#r(
".trouble"),`Your change to ${o} was dropped, because something else changed first.`)}if(e.kind!=="arrived"||e.timeline!==
t?.openId||e.new.type!=="text"||t.blocks.includes(D(e.new.sender)))return;let[i,r]=[this.#r(".announcer"),W(e.new.sender)],
n={"data-in":e.timeline,"data-at":e.new.seq_id};r!==t.user&&i.append(b("span",n,`${r}: ${Ge(e.new)} `)),i.childElementCount>
10&&i.firstElementChild.remove()}#d(){if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:t,thread:i}=this.#e,
{status:r,outbox:n,current:o}=e,a=r?.phase??"connecting";this.element.dataset.phase=a;let d=a!=="online"&&n.length?` \xB7 ${n.
length} to send`:"",l=a==="online"&&!r?.clusterAvailable,c=a==="online"&&!r?.caughtUp?"Updating\u2026":gm[a]+d;if(G(this.#r(
".phase"),l?"Waiting for the cluster":c),(a==="failed"||a==="stopped")&&G(this.#r(".trouble"),r?.error?.message??""),a!==
"failed"){for(let m of[".new",".members"])this.#r(m).disabled=this.#i;this.element.classList.toggle("open",!!o),sessionStorage.
setItem(this.seat.device,e.openId);for(let m of this.#r(".announcer").querySelectorAll("span"))(m.dataset.in!==o?.id||o?.
lacksText(Number(m.dataset.at)))&&m.remove();e.watch(),t.render(),o&&i.render(o)}}async#l(){let e=this.#e?.account,t=e?.
outbox.length;if(t&&!confirm(`Sign out, and lose what this device has not sent (${t})?`))return;let{user:i,device:r,credentials:n}=this.
seat;this.#t?.on&&await this.#t.turnOff().catch(console.warn),await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(
`tidemark/${n?.principal??i}#${r}`),Xl(r)}};var bm=await Ml(),Be=new Map,ve=p(document,"#sign-in"),Oa=p(document,"#add"),yc=document.title;function wc(){let e=[...new Map(
[...Be.values()].reverse().map(i=>[i.seat.user,i.badge])).values()].reduce((i,r)=>i+r,0),t=e?`(${e}) ${yc}`:yc;document.
title!==t&&(document.title=t)}function lo(s){ve.hidden=!s&&Be.size>0,Oa.hidden=!ve.hidden,p(ve,"#three").hidden=Be.size>
0,p(ve,"#cancel").hidden=Be.size===0,ve.hidden||p(ve,"input").focus()}async function kc(...s){for(let e of s){let t=Yl();
Vi({user:e,device:t,credentials:await In(e,t)})}ve.reset(),lo(!1)}Oa.onclick=()=>lo(!0);p(ve,"#cancel").onclick=()=>{lo(
!1),Oa.focus()};p(ve,"#three").onclick=()=>Rs(ve,()=>kc("histo","ronin","sydney"));Un(ve,async s=>{await kc(s("user")),p(
ve.previousElementSibling,".network").focus()});Ql(()=>{let s=Ne();for(let[e,t]of Be)s.some(i=>i.device===e)||(t.close(),
Be.delete(e));for(let e of s){if(!Be.has(e.device)){let t=new ao(e,bm,wc);Be.set(e.device,t),ve.before(t.element)}Be.get(
e.device).followSwitch()}wc(),lo(!1)});tc((s,e)=>Be.get(s)?.show(e));document.addEventListener("visibilitychange",()=>Be.
forEach(s=>s.changed()));addEventListener("unhandledrejection",s=>{s.reason instanceof _&&s.reason.reason==="CLOSED"&&s.
preventDefault()});
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
